{{- $labels := dict "app.kubernetes.io/name" .Release.Name | toJson }}
{{- range $name, $kind := dict "mq" .Values.loginIn "mq-config" .Values.settingsIn }}
---
apiVersion: v1
kind: {{ $kind }}
metadata: {name: {{ $name }}, labels: {{ $labels }}}
{{ eq $kind "Secret" | ternary "stringData" "data" }}: {{ eq $name "mq" | ternary $.Values.login $.Values.files | toJson }}
{{- end }}
