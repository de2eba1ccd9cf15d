apiVersion: v2
name: dure
description: A Kafka-compatible broker cluster
type: application
version: @VERSION@
appVersion: "@VERSION@"
