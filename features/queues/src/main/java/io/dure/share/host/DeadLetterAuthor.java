package io.dure.share.host;

import static io.dure.broker.request.ManualPermission.onTopic;

import io.dure.broker.request.Allowance;
import io.dure.broker.request.Delegation;
import io.dure.broker.request.ManualPermission;
import io.dure.config.ShareGroupKeys;
import io.dure.metadata.Access;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.ConfigResource;
import io.dure.security.AclOperation;
import io.dure.security.Author;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The permissions and quotas with which a group's dead letters are written: those of the client
 * that has configured them.
 *
 * @param author empty if none is stored, in which case nothing is limited
 */
record DeadLetterAuthor(Delegation delegation, ClusterImage image, Optional<Author> author) {
  static DeadLetterAuthor of(Delegation delegation, ClusterImage image, String groupId) {
    return new DeadLetterAuthor(
        delegation,
        image,
        ShareGroupKeys.DEAD_LETTER_AUTHOR
            .in(image.configs().of(ConfigResource.group(groupId)))
            .flatMap(Author::parse));
  }

  /**
   * Returns why the author could not write the dead letters manually now.
   *
   * @param copied the topic from which records are copied, if they are
   */
  Optional<String> denial(String target, Optional<String> copied) {
    if (author.isEmpty()) {
      return Optional.empty();
    }
    Optional<Access> access = delegation.access().apply(author.get());
    if (access.isEmpty()) {
      return Optional.of("This broker has not loaded the ACLs yet.");
    }
    List<ManualPermission> required = new ArrayList<>();
    required.add(onTopic(AclOperation.WRITE, target));
    copied.ifPresent(source -> required.add(onTopic(AclOperation.READ, source)));
    if (image.topic(target).isEmpty()) {
      required.add(onTopic(AclOperation.CREATE, target));
    }
    return ManualPermission.denial(required, access.get(), image.acls())
        .map(denial ->
            "They were configured by %s. %s Grant it, or set %s again as another user."
                .formatted(author.get(), denial.text(), ShareGroupKeys.DEAD_LETTER_TOPIC.key()))
        .or(this::throttling);
  }

  /** Is evaluated for each attempt, so that a changed quota applies at once. */
  private Optional<String> throttling() {
    Allowance allowance = allowance(0);
    allowance.countProduce();
    return author
        .filter(_ -> allowance.waitMs() > 0)
        .map(it -> "They were configured by %s, whose produce quota is exceeded.".formatted(it));
  }

  /** Returns the author's quotas for a write of so many bytes. */
  Allowance allowance(int bytes) {
    return author.map(it -> delegation.allowance().apply(it, bytes)).orElse(Allowance.UNLIMITED);
  }
}
