/** Runs the pods of {@code conf/kubernetes} in Linux namespaces, without Kubernetes or a container engine. */
package io.nexus.cli.system.kubernetes;
