"""Shared parts of the cluster benchmarks."""
