{{- /* Rejects the combinations of values that values.schema.json cannot explain well. */}}
{{- $values := include "dure.values" . | fromYaml }}
{{- $settings := .Values.settings | default dict }}
{{- $external := $values.externalAccess }}
{{- $hasOpenMetrics := eq (get $settings "console.metrics.login" | toString | trim | lower) "false" }}
{{- range $key, $value := $settings }}
{{- if kindIs "map" $value }}
{{- fail (printf "settings.%s is a map; with --set, escape the dots of a setting, as in --set 'settings.num\\.partitions=6'" $key) }}
{{- end }}
{{- end }}
{{- if and $values.racks.enabled (hasKey $settings "broker.rack") }}
{{- fail "racks.enabled=true sets broker.rack for each broker; remove it from settings" }}
{{- end }}
{{- if and (.Values.registry).enabled (hasKey $settings "registry") }}
{{- fail "registry.enabled=true sets the registry's address; remove registry from settings" }}
{{- end }}
{{- if $external.enabled }}
{{- range list "listeners" "advertised.listeners" "listener.security.protocol.map" }}
{{- if hasKey $settings . }}
{{- fail (printf "externalAccess.enabled=true sets %s for each broker; remove it from settings" .) }}
{{- end }}
{{- end }}
{{- if eq $external.type "LoadBalancer" }}
{{- if and $external.host (not (contains "{ordinal}" $external.host)) }}
{{- fail "each broker has its own load balancer, so externalAccess.host must contain {ordinal}, as in kafka-{ordinal}.example.com" }}
{{- end }}
{{- else if $external.sourceRanges }}
{{- fail "externalAccess.sourceRanges applies only to externalAccess.type=LoadBalancer" }}
{{- end }}
{{- end }}
{{- if and $values.ingress.enabled (not $values.ingress.host) }}
{{- fail "ingress.enabled=true requires ingress.host, the name by which browsers reach the console" }}
{{- end }}
{{- if not .Values.allowInsecureAccess }}
{{- if and $external.enabled (not (or .Values.secure $external.sourceRanges)) }}
{{- fail "externalAccess.enabled=true would open this cluster to other networks without authentication; install with secure=true, list the networks that a load balancer admits in externalAccess.sourceRanges, or accept that with allowInsecureAccess=true" }}
{{- end }}
{{- if and $values.ingress.enabled (not .Values.secure) }}
{{- fail "ingress.enabled=true would publish all records without a login; install with secure=true, or set allowInsecureAccess=true if the ingress authenticates its users" }}
{{- end }}
{{- if and $values.ingress.enabled (not (or $values.ingress.tlsSecret $values.ingress.https)) }}
{{- fail "the ingress would carry the passwords and records of this secure cluster unencrypted; set ingress.tlsSecret, or ingress.https=true if TLS ends elsewhere" }}
{{- end }}
{{- if and $values.ingress.enabled $hasOpenMetrics }}
{{- fail "with console.metrics.login=false, the ingress would publish the names of topics and groups without a login; remove that setting and give Prometheus a user" }}
{{- end }}
{{- end }}
{{- if and $values.serviceAccount.annotations (not $values.createsAccount) }}
{{- fail "serviceAccount.annotations requires serviceAccount.create=true" }}
{{- end }}
{{- if and .Values.secure $values.metrics.podMonitor.enabled (not $values.metrics.podMonitor.basicAuthSecret) }}
{{- if not $hasOpenMetrics }}
{{- fail "the metrics of a secure cluster require a login; set metrics.podMonitor.basicAuthSecret, or the setting console.metrics.login=false" }}
{{- end }}
{{- end }}
