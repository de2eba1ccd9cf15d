package io.dure.admin;

import io.dure.security.Acl;
import io.dure.security.AclOperation;
import io.dure.security.PatternType;
import io.dure.security.PermissionType;
import io.dure.security.ResourceType;

/** The JSON form of an ACL. */
public record AclFields(
    String principal,
    PermissionType permission,
    AclOperation operation,
    ResourceType type,
    PatternType pattern,
    String name,
    String host) {

  public static AclFields of(Acl acl) {
    var on = acl.resource();
    return new AclFields(
        acl.principal(),
        acl.permission(),
        acl.operation(),
        on.type(),
        on.patternType(),
        on.name(),
        acl.host());
  }
}
