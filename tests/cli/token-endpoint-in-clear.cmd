64
--token-endpoint http://login.example.com/token connect
