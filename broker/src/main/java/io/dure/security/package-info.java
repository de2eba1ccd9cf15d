/**
 * Who may do what: access lists (ACLs) and the decisions that they lead to, with the rules of
 * Apache Kafka. Pure.
 */
@NullMarked
package io.dure.security;

import org.jspecify.annotations.NullMarked;
