# How many brokers there are. New ones join and fill by themselves. Before you lower it, empty the last ones:
# dure broker decommission ID
replicas: 3

# Whether connections are encrypted and clients log in (docs/security.md). It cannot change after the installation.
secure: false

# The first so many brokers found the cluster. Leave it as it was at the installation.
founders: 3

image:
  repository: dure
  tag: "" # default: the chart's version
  pullPolicy: IfNotPresent

storage:
  size: 20Gi
  class: "" # default: that of the Kubernetes cluster

# Settings of all brokers (dure start --help), for example num.partitions: 6
settings: {}

# Further variables of the brokers, such as DURE_JVM_OPTS, as Kubernetes writes them.
env: []

# The share of the memory limit that the Java heap may use. The rest is for the JVM itself and the page cache.
heapPercent: 40

resources:
  requests:
    cpu: 500m
    memory: 1Gi
  limits:
    memory: 2Gi

nodeSelector: {}
tolerations: []
