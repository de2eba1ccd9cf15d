# The bootstrap service for clients. Any broker returns the addresses of all brokers.
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}
  labels: &labels
    app.kubernetes.io/name: dure
    app.kubernetes.io/instance: {{ .Release.Name }}
spec:
  selector: *labels
  ports:
    - name: kafka
      port: 9092
    - name: console
      port: 9080
    {{- if (.Values.registry).enabled }}
    - name: registry
      port: 8081
    {{- end }}
{{- range $ordinal := until (int .Values.replicas) }}
---
# A stable address for one broker. A pod's IP address changes on every restart, and Java clients cache it for 30 s.
apiVersion: v1
kind: Service
metadata:
  name: {{ $.Release.Name }}-{{ $ordinal }}
  labels:
    app.kubernetes.io/name: dure
    app.kubernetes.io/instance: {{ $.Release.Name }}
spec:
  # Brokers must reach each other before they become ready.
  publishNotReadyAddresses: true
  selector:
    statefulset.kubernetes.io/pod-name: {{ $.Release.Name }}-{{ $ordinal }}
  ports:
    - name: kafka
      port: 9092
{{- end }}
