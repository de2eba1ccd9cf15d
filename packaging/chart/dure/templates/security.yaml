{{- $name := printf "%s-security" .Release.Name }}
{{- $present := lookup "v1" "Secret" .Release.Namespace $name }}
{{- if and $present (not .Values.secure) }}
{{- fail (printf "this cluster is secure: set secure=true, or delete its volumes and the Secret %s" $name) }}
{{- end }}
{{- if .Values.secure }}
{{- if and (not $present) (lookup "apps/v1" "StatefulSet" .Release.Namespace .Release.Name) }}
{{- fail "this cluster was installed without secure=true, which cannot be changed later" }}
{{- end }}
# The cluster's CA and the initial password of the user admin. New brokers copy them to their data directories.
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}
  labels:
    app.kubernetes.io/name: dure
    app.kubernetes.io/instance: {{ .Release.Name }}
  annotations:
    # Keep the Secret after uninstallation, like the volumes.
    helm.sh/resource-policy: keep
data:
  {{- if $present }}
  {{- toYaml $present.data | nindent 2 }}
  {{- else }}
  {{- $authority := genCAWithKey (printf "Dure cluster %s" .Release.Name) 7300 (genPrivateKey "ecdsa") }}
  {{- /* Java requires PKCS #8, which is this key prefixed with a header that identifies the curve. */}}
  {{- $key := regexReplaceAll "-----[^-]+-----|\\s" $authority.Key "" | b64dec }}
  {{- $key = printf "%s%s" (b64dec "MIGTAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBHk=") $key | b64enc }}
  ca.key: {{ printf "-----BEGIN PRIVATE KEY-----\n%s\n-----END PRIVATE KEY-----\n" $key | b64enc }}
  ca.pem: {{ $authority.Cert | b64enc }}
  admin.password: {{ randAlphaNum 24 | b64enc }}
  {{- end }}
{{- end }}
