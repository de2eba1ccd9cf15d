package io.dure.metadata;

import io.dure.base.SortedTree;
import io.dure.metadata.team.TeamsImage;
import io.dure.security.AclSet;
import java.util.Comparator;
import java.util.List;

/** The security metadata: ACLs, credentials, quotas, join tokens and teams. Immutable. */
record SecurityImage(
    AclSet acls,
    CredentialsImage credentials,
    QuotasImage quotas,
    SortedTree<String, JoinTokenImage> joinTokens,
    TeamsImage teams) {
  static final SecurityImage EMPTY =
      new SecurityImage(
          AclSet.EMPTY,
          CredentialsImage.EMPTY,
          QuotasImage.EMPTY,
          SortedTree.empty(Comparator.<String>naturalOrder()),
          TeamsImage.EMPTY);

  SecurityImage with(AclSet changed) {
    return new SecurityImage(changed, credentials, quotas, joinTokens, teams);
  }

  SecurityImage with(CredentialsImage changed) {
    return new SecurityImage(acls, changed, quotas, joinTokens, teams);
  }

  SecurityImage with(QuotasImage changed) {
    return new SecurityImage(acls, credentials, changed, joinTokens, teams);
  }

  SecurityImage with(JoinTokenImage token) {
    return new SecurityImage(acls, credentials, quotas, joinTokens.with(token.id(), token), teams);
  }

  SecurityImage withoutJoinToken(String id) {
    return new SecurityImage(acls, credentials, quotas, joinTokens.without(id), teams);
  }

  SecurityImage with(TeamsImage changed) {
    return new SecurityImage(acls, credentials, quotas, joinTokens, changed);
  }

  void addRecords(List<MetadataRecord> records) {
    acls.forEach(acl -> records.add(new MetadataRecord.AclCreated(acl)));
    credentials.addRecords(records);
    quotas.addRecords(records);
    teams.addRecords(records);
    joinTokens.values().forEach(token -> records.add(new MetadataRecord.JoinTokenChanged(token)));
  }
}
