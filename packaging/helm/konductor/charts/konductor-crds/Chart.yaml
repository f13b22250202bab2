apiVersion: v2
name: konductor-crds
description: The CRDs of Konductor alone, for charts that depend on Konductor and have a Semaphore of their own
version: 0.8.0
appVersion: 0.8.0
kubeVersion: ">=1.31.0-0"
