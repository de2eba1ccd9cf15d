{{- $external := (include "dure.values" . | fromYaml).externalAccess }}
{{- if $external.enabled }}
{{- range $ordinal := until (int .Values.replicas) }}
---
# The address of one broker for clients outside Kubernetes. A client must be able to select the broker that it reaches.
apiVersion: v1
kind: Service
metadata:
  name: {{ $.Release.Name }}-{{ $ordinal }}-external
  labels:
    {{- include "dure.labels" $ | nindent 4 }}
  {{- with $external.annotations }}
  annotations:
    {{- range $key, $value := . }}
    {{ $key | quote }}: {{ replace "{ordinal}" (toString $ordinal) $value | quote }}
    {{- end }}
  {{- end }}
spec:
  type: {{ $external.type }}
  {{- with $external.trafficPolicy }}
  externalTrafficPolicy: {{ . }}
  {{- end }}
  {{- with $external.sourceRanges }}
  loadBalancerSourceRanges:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  # Other brokers direct clients to this broker before its readiness probe has succeeded.
  publishNotReadyAddresses: true
  selector:
    statefulset.kubernetes.io/pod-name: {{ $.Release.Name }}-{{ $ordinal }}
  ports:
    - name: external
      port: {{ $external.port }}
      targetPort: 9094
      {{- if eq $external.type "NodePort" }}
      nodePort: {{ add $external.firstNodePort $ordinal }}
      {{- end }}
{{- end }}
{{- end }}
