package io.dure.controller.security;

import io.dure.controller.api.Command;
import io.dure.controller.api.CommandResult;
import io.dure.controller.state.ControllerContext;
import io.dure.metadata.MetadataRecord;
import io.dure.metadata.MirrorImage;
import io.dure.metadata.MirrorsImage;
import io.dure.security.Acl;
import io.dure.security.AclFilter;
import io.dure.security.AclSet;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Creates and deletes ACLs. */
public final class AclChanges {
  /** The maximum number of ACLs in one response, since several filters may match the same ACL. */
  private static final int MAX_SELECTED = 10 * SecurityRecords.MAX_RECORDS;

  /**
   * The maximum number of filters in one request that scan all ACLs of a principal, or all ACLs.
   */
  private static final int MAX_WITHOUT_NAME = 100;

  /** The maximum number of filters that scan all ACLs; each may take about 20 ms. */
  private static final int MAX_WITHOUT_NAME_AND_PRINCIPAL = 10;

  private final ControllerContext context;

  public AclChanges(ControllerContext context) {
    this.context = context;
  }

  public CommandResult create(Command.CreateAcls command) {
    AclSet acls = context.image().acls();
    MirrorsImage mirrors = context.image().mirrors();
    List<MetadataRecord> records = new ArrayList<>();
    for (Acl acl : new LinkedHashSet<>(command.acls())) {
      if (!acls.contains(acl)) {
        records.add(new MetadataRecord.AclCreated(acl));
      }
      // A mirror must not delete an ACL that an operator has requested as well.
      for (MirrorImage mirror : mirrors.all()) {
        if (mirrors.aclsOf(mirror).contains(acl)) {
          records.add(new MetadataRecord.MirroredAclChanged(mirror.id(), acl, false));
        }
      }
    }
    return new SecurityRecords(context)
        .appendOrReject(records, new CommandResult.SecurityChanged());
  }

  public CommandResult delete(Command.DeleteAcls command) {
    List<AclFilter> filters = command.filters();
    List<AclFilter> wide = filters.stream().filter(each -> each.name().isEmpty()).toList();
    if (filters.size() > SecurityRecords.MAX_RECORDS
        || wide.size() > MAX_WITHOUT_NAME
        || wide.stream().filter(each -> each.principal().isEmpty()).count()
            > MAX_WITHOUT_NAME_AND_PRINCIPAL) {
      return limitExceeded(
          ("Too many filters in a single delete operation: the limit is %d in total, %d"
                  + " without a resource name, and %d with neither a resource name nor a"
                  + " principal.")
              .formatted(
                  SecurityRecords.MAX_RECORDS, MAX_WITHOUT_NAME, MAX_WITHOUT_NAME_AND_PRINCIPAL));
    }
    AclSet acls = context.image().acls();
    List<List<Acl>> byFilter = new ArrayList<>();
    Set<Acl> all = new LinkedHashSet<>();
    long selected = 0;
    for (AclFilter filter : filters) {
      List<Acl> matching = acls.matching(filter);
      byFilter.add(matching);
      all.addAll(matching);
      selected += matching.size();
      if (all.size() > SecurityRecords.MAX_RECORDS || selected > MAX_SELECTED) {
        return limitExceeded(
            "Cannot remove more than %d acls in a single delete operation."
                .formatted(SecurityRecords.MAX_RECORDS));
      }
    }
    return new SecurityRecords(context)
        .appendOrReject(
            all.stream().<MetadataRecord>map(MetadataRecord.AclDeleted::new).toList(),
            new CommandResult.AclsDeleted(byFilter));
  }

  private static CommandResult limitExceeded(String text) {
    return new CommandResult.Rejected(
        CommandResult.Result.rejected(WireError.INVALID_REQUEST, text));
  }
}
