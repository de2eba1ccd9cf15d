# The number of brokers. New brokers join and receive replicas automatically. Before reducing it, decommission the
# brokers with the highest IDs: dure broker decommission ID
replicas: 3

# Enables TLS and client authentication (docs/security.md). Cannot be changed after installation.
secure: false

# The number of brokers that initially form the cluster. Cannot be changed after installation.
founders: 3

image:
  repository: dure
  tag: "" # default: the chart's version
  pullPolicy: IfNotPresent

storage:
  size: 20Gi
  class: "" # default: the cluster's default storage class

# Settings for all brokers (see dure start --help), for example num.partitions: 6
settings: {}

# Additional environment variables for the brokers, such as DURE_JVM_OPTS, in Kubernetes EnvVar format.
env: []

# The percentage of the memory limit that the Java heap may use. The rest is for the JVM itself and the page cache.
heapPercent: 40

resources:
  requests:
    cpu: 500m
    memory: 1Gi
  limits:
    memory: 2Gi

nodeSelector: {}
tolerations: []
