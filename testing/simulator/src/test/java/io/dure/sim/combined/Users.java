package io.dure.sim.combined;

import static io.dure.security.AclOperation.ALTER_CONFIGS;
import static io.dure.security.AclOperation.DELETE;
import static io.dure.security.AclOperation.DESCRIBE;
import static io.dure.security.AclOperation.DESCRIBE_CONFIGS;
import static io.dure.security.AclOperation.READ;
import static io.dure.security.AclOperation.WRITE;
import static io.dure.security.ResourcePattern.ANY_NAME;
import static io.dure.security.ResourceType.CLUSTER;
import static io.dure.security.ResourceType.GROUP;
import static io.dure.security.ResourceType.TOPIC;
import static io.dure.security.ResourceType.TRANSACTIONAL_ID;

import io.dure.security.Acl;
import io.dure.security.AclOperation;
import io.dure.security.PermissionType;
import io.dure.security.ResourcePattern;
import io.dure.security.ResourceType;
import io.dure.sim.queue.QueueProfile;
import java.util.List;

/**
 * The users of the applications. Each has only the permissions that the manual requires for its
 * work.
 */
final class Users {
  static final String WRITER = "writer";
  static final String PROCESSOR = "processor";
  static final String WORKER = "worker";
  static final String READER = "reader";
  static final String ARCHIVER = "archiver";

  /** Configures the queue, which makes it the author of the dead letters, and redrives records. */
  static final String QUEUE_OWNER = "queue-owner";

  static final String MIRROR = "mirror";

  /** May use any group and describe any topic, but may neither read nor change records. */
  static final String OBSERVER = "observer";

  static final List<Acl> OF_APPLICATIONS =
      List.of(
          allow(WRITER, WRITE, TOPIC, Profile.JOBS),
          allow(WRITER, WRITE, TRANSACTIONAL_ID, Writer.TRANSACTIONAL_ID),
          allow(PROCESSOR, READ, TOPIC, Profile.JOBS),
          allow(PROCESSOR, WRITE, TOPIC, Profile.RESULTS),
          allow(PROCESSOR, READ, GROUP, Processor.GROUP),
          allow(PROCESSOR, WRITE, ResourcePattern.prefixed(TRANSACTIONAL_ID, Processor.GROUP)),
          allow(WORKER, READ, TOPIC, Profile.JOBS),
          allow(WORKER, READ, GROUP, QueueProfile.GROUP),
          allow(READER, READ, TOPIC, ANY_NAME),
          allow(ARCHIVER, READ, TOPIC, Profile.JOBS),
          allow(ARCHIVER, READ, GROUP, IdleGroup.GROUP),
          allow(ARCHIVER, DELETE, GROUP, IdleGroup.GROUP),
          allow(QUEUE_OWNER, READ, TOPIC, Profile.JOBS),
          allow(QUEUE_OWNER, WRITE, TOPIC, Profile.DEAD_LETTERS),
          allow(QUEUE_OWNER, READ, GROUP, QueueProfile.GROUP),
          allow(QUEUE_OWNER, ALTER_CONFIGS, GROUP, QueueProfile.GROUP),
          allow(OBSERVER, READ, GROUP, ANY_NAME),
          allow(OBSERVER, DESCRIBE, TOPIC, ANY_NAME));

  /** The permissions on the source of a mirror, as the page on disaster recovery grants them. */
  static final List<Acl> OF_MIRROR =
      List.of(
          allow(MIRROR, READ, TOPIC, ANY_NAME),
          allow(MIRROR, DESCRIBE_CONFIGS, TOPIC, ANY_NAME),
          allow(MIRROR, DESCRIBE, GROUP, ANY_NAME),
          allow(MIRROR, DESCRIBE_CONFIGS, GROUP, ANY_NAME),
          allow(MIRROR, DESCRIBE, TRANSACTIONAL_ID, ANY_NAME),
          allow(MIRROR, DESCRIBE, CLUSTER, "kafka-cluster"),
          allow(MIRROR, DESCRIBE_CONFIGS, CLUSTER, "kafka-cluster"));

  private Users() {}

  private static Acl allow(String user, AclOperation operation, ResourceType type, String name) {
    return allow(user, operation, ResourcePattern.literal(type, name));
  }

  private static Acl allow(String user, AclOperation operation, ResourcePattern pattern) {
    return new Acl(pattern, "User:" + user, Acl.ANY_HOST, operation, PermissionType.ALLOW);
  }
}
