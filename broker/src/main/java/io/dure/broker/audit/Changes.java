package io.dure.broker.audit;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * Describes the changes that a request has made, one sentence for each resource. Rejected entries
 * are omitted. Passwords and the values of broker settings, which may be secrets, never appear.
 */
final class Changes {
  private static final Set<ApiKeys> AUDITED =
      EnumSet.of(
          ApiKeys.DELETE_TOPICS,
          ApiKeys.DELETE_RECORDS,
          ApiKeys.CREATE_PARTITIONS,
          ApiKeys.ALTER_PARTITION_REASSIGNMENTS,
          ApiKeys.DELETE_GROUPS,
          ApiKeys.OFFSET_DELETE,
          ApiKeys.OFFSET_COMMIT,
          ApiKeys.ALTER_SHARE_GROUP_OFFSETS,
          ApiKeys.DELETE_SHARE_GROUP_OFFSETS,
          ApiKeys.ALTER_CONFIGS,
          ApiKeys.INCREMENTAL_ALTER_CONFIGS,
          ApiKeys.UPDATE_FEATURES,
          ApiKeys.UNREGISTER_BROKER,
          ApiKeys.CREATE_ACLS,
          ApiKeys.DELETE_ACLS,
          ApiKeys.ALTER_USER_SCRAM_CREDENTIALS,
          ApiKeys.ALTER_CLIENT_QUOTAS);

  private Changes() {}

  static boolean isAudited(ApiKeys api) {
    return AUDITED.contains(api);
  }

  static List<String> of(ApiMessage request, ApiMessage response) {
    var entries = new Entries();
    TopicChanges.add(entries, request, response);
    GroupChanges.add(entries, request, response);
    ConfigChanges.add(entries, request, response);
    SecurityChanges.add(entries, request, response);
    return entries.list();
  }
}
