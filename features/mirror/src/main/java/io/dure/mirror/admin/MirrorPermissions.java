package io.dure.mirror.admin;

import static io.dure.security.AclOperation.ALTER;
import static io.dure.security.AclOperation.ALTER_CONFIGS;
import static io.dure.security.AclOperation.CREATE;
import static io.dure.security.AclOperation.DELETE;
import static io.dure.security.AclOperation.READ;
import static io.dure.security.AclOperation.WRITE;

import io.dure.base.CheckFailed;
import io.dure.broker.request.ManualPermission;
import io.dure.metadata.MirrorChange;
import io.dure.metadata.MirrorImage;
import io.dure.metadata.MirrorsImage;
import io.dure.mirror.core.MirrorSelection;
import io.dure.model.MirrorOptions;
import io.dure.security.AclOperation;
import io.dure.security.ResourcePattern;
import io.dure.security.ResourceType;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The permissions on topics and groups that the changes of a mirror require. They also require
 * ALTER on the cluster, which is the permission to change ACLs.
 */
final class MirrorPermissions {
  /** A mirror creates and extends topics, configures them, and writes, deletes and commits. */
  private static final List<AclOperation> COPYING =
      List.of(CREATE, WRITE, ALTER, ALTER_CONFIGS, DELETE, READ);

  /** The literal start of a pattern, without a character to which a quantifier applies. */
  private static final Pattern LITERAL_START =
      Pattern.compile("(?:(?:[\\w-]|\\\\\\.)(?![*?{])){0,249}");

  /** Alternatives, quotations and flags can make the start of a pattern optional. */
  private static final Pattern IRREGULAR = Pattern.compile("\\||\\\\Q|\\(\\?");

  private MirrorPermissions() {}

  static List<ManualPermission> of(ChangePlan.Accepted plan, MirrorsImage mirrors) {
    return switch (plan.change()) {
      case MirrorChange.Create it -> toCopy(it.options());
      case MirrorChange.Alter it ->
          it.source().isPresent() || it.options().isPresent() || !it.paused().orElse(true)
              ? toAlter(it, mirrors)
              : List.of();
      case MirrorChange.Recover it ->
          switch (it.recovery()) {
            case RETRY -> on(plan.topics(), WRITE);
            case SKIP_DELETED -> on(plan.topics(), DELETE, WRITE);
            case RECOPY -> on(plan.topics(), DELETE, CREATE, WRITE);
          };
      case MirrorChange.Delete _ -> on(plan.topics(), DELETE);
      case MirrorChange.BeginSwitch _ -> on(plan.topics(), WRITE);
      case MirrorChange.CancelPromotion _ -> List.of();
      case MirrorChange.FollowTopics _,
          MirrorChange.FollowGroup _,
          MirrorChange.FollowAcls _,
          MirrorChange.Advance _ ->
          throw new CheckFailed("only the mirror's coordinator requests this change");
    };
  }

  private static List<ManualPermission> on(List<String> topics, AclOperation... operations) {
    return Stream.of(operations)
        .flatMap(it -> topics.stream().map(topic -> ManualPermission.onTopic(it, topic)))
        .toList();
  }

  /** Includes the existing copies, which continue even if the options no longer select them. */
  private static List<ManualPermission> toAlter(MirrorChange.Alter change, MirrorsImage mirrors) {
    MirrorImage mirror = mirrors.mirror(change.mirror()).orElseThrow();
    List<ManualPermission> required = toCopy(change.options().orElse(mirror.options()));
    mirrors.topicsOf(mirror).stream()
        .filter(topic -> !topic.phase().isWritable())
        .forEach(topic ->
            COPYING.forEach(it -> required.add(ManualPermission.onTopic(it, topic.name()))));
    return required;
  }

  /** Covers every name that the options can select, because the source can create it later. */
  private static List<ManualPermission> toCopy(MirrorOptions options) {
    MirrorSelection selection = MirrorSelection.of(options);
    List<ManualPermission> required = new ArrayList<>();
    for (ResourcePattern topics : covering(ResourceType.TOPIC, options.topics())) {
      for (AclOperation operation : COPYING) {
        required.add(
            new ManualPermission(operation, topics, it -> !selection.copiesTopic(it, false)));
      }
    }
    for (ResourcePattern groups : covering(ResourceType.GROUP, options.groups())) {
      for (AclOperation operation : List.of(READ, ALTER_CONFIGS)) {
        required.add(new ManualPermission(operation, groups, it -> !selection.copiesGroup(it)));
      }
    }
    return required;
  }

  /** Returns resource patterns that cover at least what the regular expressions match. */
  private static List<ResourcePattern> covering(ResourceType type, List<String> expressions) {
    return (expressions.isEmpty() ? List.of(".*") : expressions)
        .stream().map(it -> covering(type, it)).distinct().toList();
  }

  private static ResourcePattern covering(ResourceType type, String expression) {
    Matcher start = LITERAL_START.matcher(expression);
    if (!start.lookingAt() || start.end() == 0 || IRREGULAR.matcher(expression).find()) {
      return ResourcePattern.literal(type, ResourcePattern.ANY_NAME);
    }
    String name = start.group().replace("\\", "");
    return start.end() == expression.length()
        ? ResourcePattern.literal(type, name)
        : ResourcePattern.prefixed(type, name);
  }
}
