{{- $labels := dict "app.kubernetes.io/name" .Release.Name | toJson }}
apiVersion: v1
kind: Service
metadata: {name: mq-nodes, labels: {{ $labels }}}
spec: {clusterIP: None, publishNotReadyAddresses: true, selector: {{ $labels }}, ports: [{name: amqp, port: 5672}]}
---
apiVersion: v1
kind: Service
metadata: {name: mq, labels: {{ $labels }}}
spec: {selector: {{ $labels }}, ports: [{name: amqp, port: 5672}]}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: mq, labels: {{ $labels }}, annotations: {revision: "{{ .Release.Revision }}"}}
spec:
  replicas: {{ .Values.replicaCount }}
  serviceName: mq-nodes
  podManagementPolicy: {{ .Values.podManagementPolicy }}
  persistentVolumeClaimRetentionPolicy: {whenScaled: {{ .Values.whenScaled }}}
  selector: {matchLabels: {{ $labels }}}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
  template:
    metadata: {labels: {{ $labels }}}
    spec:
      terminationGracePeriodSeconds: {{ .Values.gracePeriod }}
      securityContext: {fsGroup: 999, runAsUser: 999, runAsGroup: 999}
      volumes:
        - {name: logs, emptyDir: {}}
        - {name: home, emptyDir: {}}
        {{- range $name, $kind := dict "mq" .Values.loginIn "mq-config" .Values.settingsIn }}
        - name: {{ $name }}
          {{ eq $kind "Secret" | ternary "secret: {secretName:" "configMap: {name:" }} {{ $name }}}
        {{- end }}
      containers:
        - {{ toJson .Values.container }}
