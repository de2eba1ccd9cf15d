# A majority of replicas must stay online, so only one broker may be evicted at a time.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ .Release.Name }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: dure
      app.kubernetes.io/instance: {{ .Release.Name }}
