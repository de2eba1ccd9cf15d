package io.dure.acceptance.mirror;

import io.dure.acceptance.Await;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/** Reads and changes ACLs, which are written as {@code allow USER read topic NAME [HOST]}. */
final class Acls {
  /** The rule that stops the source's producers. */
  static final String FENCE = "deny * write topic *";

  private Acls() {}

  static AclBinding parse(String rule) {
    String[] words = rule.split(" ");
    return new AclBinding(
        new ResourcePattern(
            ResourceType.valueOf(words[3].toUpperCase(Locale.ROOT)), words[4], PatternType.LITERAL),
        new AccessControlEntry(
            "User:" + words[1],
            words.length > 5 ? words[5] : "*",
            AclOperation.valueOf(words[2].toUpperCase(Locale.ROOT)),
            AclPermissionType.valueOf(words[0].toUpperCase(Locale.ROOT))));
  }

  static Collection<AclBinding> of(Side side) throws Exception {
    return side.admin().describeAcls(AclBindingFilter.ANY).values().get();
  }

  static boolean has(Side side, String rule) throws Exception {
    return of(side).contains(parse(rule));
  }

  /** Creates the ACLs one after another, and waits until each applies. */
  static void add(Side side, String... rules) throws Exception {
    for (String rule : rules) {
      side.admin().createAcls(List.of(parse(rule))).all().get();
      Await.until(rule + " is added", Side.TIMEOUT, () -> has(side, rule));
    }
  }

  static void remove(Side side, String... rules) throws Exception {
    for (String rule : rules) {
      side.admin().deleteAcls(List.of(parse(rule).toFilter())).all().get();
      Await.until(rule + " is removed", Side.TIMEOUT, () -> !has(side, rule));
    }
  }

  static void removeAll(Side side) throws Exception {
    side.admin().deleteAcls(List.of(AclBindingFilter.ANY)).all().get();
    Await.until("the ACLs are removed", Side.TIMEOUT, () -> of(side).isEmpty());
  }
}
