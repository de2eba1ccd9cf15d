{{- with (include "dure.settings" . | fromJson).secret }}
# The settings that must not appear in the brokers' command line.
apiVersion: v1
kind: Secret
metadata:
  name: {{ $.Release.Name }}-settings
  labels:
    {{- include "dure.labels" $ | nindent 4 }}
data:
  dure.properties: {{ b64enc . }}
{{- end }}
