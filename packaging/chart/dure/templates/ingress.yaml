{{- $ingress := (include "dure.values" . | fromYaml).ingress }}
{{- if $ingress.enabled }}
{{- $scheme := empty .Values.secure | ternary "http" "https" }}
# A login is known only to the broker that accepted it, so each browser must stay with one broker. Traefik reads that
# from the Service, and ingress-nginx from the Ingress.
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-console
  labels:
    {{- include "dure.labels" . | nindent 4 }}
  annotations:
    {{- $defaults := dict "traefik.ingress.kubernetes.io/service.sticky.cookie" "true" "traefik.ingress.kubernetes.io/service.serversscheme" $scheme }}
    {{- mergeOverwrite $defaults ($ingress.serviceAnnotations | default dict) | toYaml | nindent 4 }}
spec:
  sessionAffinity: ClientIP
  selector:
    {{- include "dure.labels" . | nindent 4 }}
  ports:
    - name: console
      port: 9080
      appProtocol: {{ $scheme }}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: {{ .Release.Name }}
  labels:
    {{- include "dure.labels" . | nindent 4 }}
  annotations:
    {{- $defaults = dict "nginx.ingress.kubernetes.io/affinity" "cookie" "nginx.ingress.kubernetes.io/backend-protocol" (upper $scheme) }}
    {{- mergeOverwrite $defaults ($ingress.annotations | default dict) | toYaml | nindent 4 }}
spec:
  {{- with $ingress.className }}
  ingressClassName: {{ . }}
  {{- end }}
  {{- with $ingress.tlsSecret }}
  tls:
    - hosts: [{{ $ingress.host | quote }}]
      secretName: {{ . }}
  {{- end }}
  rules:
    - host: {{ $ingress.host | quote }}
      http:
        paths:
          - path: {{ trimSuffix "/" $ingress.path | default "/" | quote }}
            pathType: Prefix
            backend:
              service:
                name: {{ .Release.Name }}-console
                port:
                  name: console
{{- end }}
