package io.dure.cli.security;

import io.dure.admin.AclFields;
import io.dure.admin.AclText;
import io.dure.cli.terminal.TerminalOutput;
import io.dure.cli.terminal.TerminalOutput.Cell;
import io.dure.cli.terminal.TerminalOutput.Style;
import io.dure.rpc.OwnedTeam;
import io.dure.security.Acl;
import io.dure.security.AclOperation;
import io.dure.security.AclSet;
import io.dure.security.PermissionType;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.acl.AccessControlEntryFilter;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.errors.SecurityDisabledException;
import org.apache.kafka.common.resource.ResourcePatternFilter;

/** A list of ACLs, sorted by user and resource. */
public record AclView(List<Acl> rules) {
  static final AclView EMPTY = new AclView(List.of());

  private static final Comparator<Acl> BY_USER =
      Comparator.comparing(Acl::principal)
          .thenComparing(Acl::resource)
          .thenComparing(Acl::permission)
          .thenComparing(Acl::host)
          .thenComparing(Acl::operation);

  public static AclView of(Collection<Acl> rules) {
    return new AclView(rules.stream().sorted(BY_USER).toList());
  }

  static AclView read(Admin admin, ResourcePatternFilter resources)
      throws ExecutionException, InterruptedException {
    var filter = new AclBindingFilter(resources, AccessControlEntryFilter.ANY);
    return of(
        admin.describeAcls(filter).values().get().stream()
            .flatMap(binding -> AclBindings.acl(binding).stream())
            .toList());
  }

  static AclView all(Admin admin) throws ExecutionException, InterruptedException {
    return read(admin, ResourcePatternFilter.ANY);
  }

  /**
   * Returns all ACLs, or empty if the brokers have no authorizer, in which case all operations are
   * allowed.
   */
  public static Optional<AclView> find(Admin admin)
      throws ExecutionException, InterruptedException {
    try {
      return Optional.of(all(admin));
    } catch (ExecutionException failure) {
      if (failure.getCause() instanceof SecurityDisabledException) {
        return Optional.empty();
      }
      throw failure;
    }
  }

  /** Like {@link #find(Admin)}, but an owner receives the ACLs on its team's resources. */
  static Optional<AclView> find(Optional<OwnedTeam> owned, Admin admin)
      throws ExecutionException, InterruptedException {
    return owned.isPresent() ? Optional.of(of(owned.get().acls())) : find(admin);
  }

  /** Returns the ACLs for exactly this principal, excluding wildcard ACLs. */
  AclView forPrincipal(String principal) {
    return new AclView(rules.stream().filter(each -> each.principal().equals(principal)).toList());
  }

  /** Returns the ACLs that apply to this principal. */
  AclView applyingTo(String principal) {
    return new AclView(
        rules.stream()
            .filter(
                each -> each.principal().equals(principal) || each.principal().equals(Acl.EVERYONE))
            .toList());
  }

  /** Prints a table with one row for a user's operations on each resource. */
  void print(TerminalOutput output) {
    Map<Acl, List<AclOperation>> rows = new TreeMap<>(BY_USER);
    rules.forEach(rule ->
        rows.computeIfAbsent(withoutOperation(rule), _ -> new ArrayList<>()).add(rule.operation()));
    List<List<Cell>> cells = new ArrayList<>();
    rows.forEach((row, operations) -> cells.add(cells(row, operations)));
    output.table(List.of("USER", "OPERATIONS", "RESOURCE", "HOST"), cells);
  }

  private static Acl withoutOperation(Acl rule) {
    return new Acl(
        rule.resource(), rule.principal(), rule.host(), AclOperation.ALL, rule.permission());
  }

  private static List<Cell> cells(Acl row, List<AclOperation> operations) {
    boolean isDenied = row.permission() == PermissionType.DENY;
    String names = operations.stream().map(AclText::word).collect(Collectors.joining(", "));
    return List.of(
        new Cell(AclText.user(row.principal()), Style.NAME),
        isDenied ? new Cell("deny: " + names, Style.BAD) : Cell.of(names),
        Cell.of(AclText.resource(row.resource())),
        row.host().equals(Acl.ANY_HOST) ? new Cell("any", Style.DIM) : Cell.of(row.host()));
  }

  List<AclFields> json() {
    return rules.stream().map(AclFields::of).toList();
  }

  public AclSet asSet() {
    AclSet acls = AclSet.EMPTY;
    for (Acl rule : rules) {
      acls = acls.with(rule);
    }
    return acls;
  }
}
