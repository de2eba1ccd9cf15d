package io.dure.test;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Starts brokers for a JUnit 5 test class. It has the same attributes as the annotation of the same
 * name in spring-kafka-test, so migrating a test only requires changing one import.
 *
 * <p>Classes with equal attributes share their brokers, like Spring's test contexts, unless the
 * class is annotated with {@code @DirtiesContext}. A test method can declare a parameter of type
 * {@link TestCluster}.
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Documented
@Inherited
@ExtendWith(EmbeddedKafkaExtension.class)
public @interface EmbeddedKafka {
  /** The number of brokers; an alias for {@link #count}. */
  int value() default 1;

  /** The number of brokers. */
  int count() default 1;

  /** Has no effect: brokers always transfer leadership when they are stopped. */
  boolean controlledShutdown() default false;

  /** The broker ports; 0 selects a free port. */
  int[] ports() default {0};

  /** Has no effect: there is no ZooKeeper. */
  int zookeeperPort() default 0;

  /** Has no effect: there is no ZooKeeper. */
  boolean kraft() default true;

  /** The number of partitions per topic. */
  int partitions() default 2;

  /** The topics to create before the tests start. */
  String[] topics() default {};

  /**
   * Broker settings, each in the form {@code KEY=VALUE}. {@code ${NAME:DEFAULT}} resolves to a
   * system property or an environment variable. For listeners, only the port is used.
   */
  String[] brokerProperties() default {};

  /** A file with additional settings, on the class path or at {@code file:PATH}. */
  String brokerPropertiesLocation() default "";

  /**
   * A system property to set to the broker addresses, in addition to the properties that Spring
   * Boot and Quarkus read.
   */
  String bootstrapServersProperty() default "";

  /** Has no effect. */
  int adminTimeout() default 10;
}
