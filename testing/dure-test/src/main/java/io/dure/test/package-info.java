/**
 * Runs a cluster of real brokers inside tests. Each broker is a separate process, so no broker
 * classes are on the class path, and brokers can be killed and frozen.
 */
package io.dure.test;
