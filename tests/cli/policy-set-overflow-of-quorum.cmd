1
policy set full '^full$' overflow=reject-publish-dlx --node 127.0.0.1:1,management=1
