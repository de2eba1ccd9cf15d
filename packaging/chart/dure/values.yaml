# docs/deploy/kubernetes.md describes these values. Unknown values are rejected.

# The number of brokers. New brokers join and receive replicas automatically. Before reducing it, decommission the
# brokers with the highest IDs: dure broker decommission ID
replicas: 3

# Enables TLS and client authentication (docs/secure/overview.md). Cannot be changed after installation.
secure: false

# Permits an ingress or external access without secure=true, and an ingress without HTTPS or with open metrics. Without
# secure=true, anyone who can reach such an address can read all records.
allowInsecureAccess: false

# The number of brokers that initially form the cluster. Cannot be changed after installation.
founders: 3

image:
  repository: dure
  tag: "" # default: the chart's version
  pullPolicy: IfNotPresent

# The names of the Secrets with the credentials for the image's registry.
imagePullSecrets: []

storage:
  size: 20Gi
  class: "" # default: the cluster's default storage class

# Settings for all brokers (see dure start --list-settings), for example num.partitions: 6
# Passwords and other secrets among them reach the brokers in a Secret.
settings: {}

# Additional environment variables for the brokers, such as DURE_JVM_OPTS, in Kubernetes EnvVar format.
env: []
envFrom: []

# Further volumes, such as certificates or the directory of a file: backup, in Kubernetes format.
extraVolumes: []
extraVolumeMounts: []

# The percentage of the memory limit, or else of the request, that the Java heap may use. The rest is for the JVM itself and for recent records.
heapPercent: 40

resources:
  requests:
    cpu: 500m
    memory: 1Gi
  limits:
    memory: 2Gi

# The pods' identity, for example for access to S3 without keys.
serviceAccount:
  create: false
  name: "" # default: the release's name if the account is created, and otherwise the namespace's default account
  annotations: {}
  automountToken: false

# Spreads the brokers over the zones, and uses the zone of each broker's node as its broker.rack.
racks:
  enabled: false
  nodeLabel: topology.kubernetes.io/zone
  whenUnsatisfiable: DoNotSchedule # or ScheduleAnyway

# One Service for each broker, for clients outside Kubernetes. In host and annotations, {ordinal} is the pod's number.
externalAccess:
  enabled: false
  type: NodePort # or LoadBalancer
  host: "" # default: the IP address of the broker's node, or the address of its load balancer
  firstNodePort: 30094 # the port of pod 0 with NodePort; each further pod has the next port
  port: 9094 # the port of each load balancer
  sourceRanges: [] # the networks that the load balancers admit
  trafficPolicy: "" # Local preserves the clients' addresses for ACLs and quotas
  annotations: {}

# The built-in schema registry, on port 8081 of the release's Service.
registry:
  enabled: false

# An Ingress for the console.
ingress:
  enabled: false
  className: ""
  host: ""
  path: /
  tlsSecret: "" # the Secret with the certificate for the host
  https: false # true if browsers use HTTPS although there is no tlsSecret
  annotations: {}
  serviceAnnotations: {}

metrics:
  # Adds the prometheus.io annotations to the pods.
  annotations: false
  # Creates a PodMonitor for the Prometheus Operator.
  podMonitor:
    enabled: false
    labels: {}
    interval: ""
    basicAuthSecret: "" # a Secret with the keys username and password; required if secure is true

# Overrides of the security contexts, which satisfy the restricted pod security standard with user and group 1000.
podSecurityContext: {}
containerSecurityContext: {}

# Omits the user and group IDs, so that OpenShift can assign them.
platformAssignsUser: false

podLabels: {}
podAnnotations: {}
priorityClassName: ""
nodeSelector: {}
tolerations: []
affinity: {} # default: prefer a different node for each broker
