package io.dure.metadata;

import io.dure.base.SortedTree;
import io.dure.security.AclSet;
import java.util.Comparator;
import java.util.List;

/** The security metadata: ACLs, credentials, quotas and join tokens. Immutable. */
record SecurityImage(
    AclSet acls,
    CredentialsImage credentials,
    QuotasImage quotas,
    SortedTree<String, JoinTokenImage> joinTokens) {
  static final SecurityImage EMPTY =
      new SecurityImage(
          AclSet.EMPTY,
          CredentialsImage.EMPTY,
          QuotasImage.EMPTY,
          SortedTree.empty(Comparator.<String>naturalOrder()));

  SecurityImage with(AclSet changed) {
    return new SecurityImage(changed, credentials, quotas, joinTokens);
  }

  SecurityImage with(CredentialsImage changed) {
    return new SecurityImage(acls, changed, quotas, joinTokens);
  }

  SecurityImage with(QuotasImage changed) {
    return new SecurityImage(acls, credentials, changed, joinTokens);
  }

  SecurityImage with(JoinTokenImage token) {
    return new SecurityImage(acls, credentials, quotas, joinTokens.with(token.id(), token));
  }

  SecurityImage withoutJoinToken(String id) {
    return new SecurityImage(acls, credentials, quotas, joinTokens.without(id));
  }

  void addRecords(List<MetadataRecord> records) {
    acls.forEach(acl -> records.add(new MetadataRecord.AclCreated(acl)));
    credentials.addRecords(records);
    quotas.addRecords(records);
    joinTokens.values().forEach(token -> records.add(new MetadataRecord.JoinTokenChanged(token)));
  }
}
