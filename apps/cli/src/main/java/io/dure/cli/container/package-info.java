/** What the container image needs beyond the ordinary commands: Kafka's tools, and Kubernetes. */
@NullMarked
package io.dure.cli.container;

import org.jspecify.annotations.NullMarked;
