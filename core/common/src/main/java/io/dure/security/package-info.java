/**
 * Authorization: access control lists (ACLs) and their evaluation, with the rules of Apache Kafka.
 * This package performs no I/O.
 */
@NullMarked
package io.dure.security;

import org.jspecify.annotations.NullMarked;
