{{- $monitor := (include "dure.values" . | fromYaml).metrics.podMonitor }}
{{- if $monitor.enabled }}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ .Release.Name }}
  labels:
    {{- merge (include "dure.labels" . | fromYaml) ($monitor.labels | default dict) | toYaml | nindent 4 }}
spec:
  # The job is named dure, as the alerting rules expect.
  jobLabel: app.kubernetes.io/name
  selector:
    matchLabels:
      {{- include "dure.labels" . | nindent 6 }}
  podMetricsEndpoints:
    - port: console
      path: /metrics
      {{- with $monitor.interval }}
      interval: {{ . }}
      {{- end }}
      {{- if .Values.secure }}
      scheme: https
      tlsConfig:
        serverName: {{ .Release.Name }}
        ca:
          secret: {name: {{ .Release.Name }}-security, key: ca.pem}
      {{- end }}
      {{- with $monitor.basicAuthSecret }}
      basicAuth:
        username: {name: {{ . }}, key: username}
        password: {name: {{ . }}, key: password}
      {{- end }}
{{- end }}
