/** Tests the shipped Prometheus and Grafana files against a real Prometheus and a real cluster. */
package io.nexus.cli.system.monitoring;
