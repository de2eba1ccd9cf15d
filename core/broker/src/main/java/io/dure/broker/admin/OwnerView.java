package io.dure.broker.admin;

import io.dure.metadata.ClusterImage;
import io.dure.metadata.QuotaEntity;
import io.dure.metadata.QuotasImage;
import io.dure.metadata.team.Team;
import io.dure.metadata.team.TeamMember;
import io.dure.metadata.team.TeamOwner;
import io.dure.rpc.OwnedTeam;
import io.dure.security.Acl;
import io.dure.security.ScramMechanism;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Describes a team for its owner. The work is linear in all ACLs, users and quotas. */
record OwnerView(TeamOwner owner) {
  OwnedTeam describe(List<String> candidates) {
    ClusterImage image = owner.image();
    List<Acl> acls = new ArrayList<>();
    image
        .acls()
        .forEach(acl -> {
          if (owner.team().owns(acl.resource())) {
            acls.add(acl);
          }
        });
    Map<String, List<String>> mechanisms = new TreeMap<>();
    image.credentials().users().stream()
        .filter(this::isUserOfTeam)
        .forEach(user -> mechanisms.put(user, mechanismsOf(user)));
    Map<String, String> obstacles = new TreeMap<>();
    Stream.concat(
            image.teams().members().stream().map(TeamMember::principal).filter(owner::isMember),
            candidates.stream())
        .forEach(it -> owner.obstacleToGiveRole(it).ifPresent(text -> obstacles.put(it, text)));
    return new OwnedTeam(
        owner.team(),
        acls,
        mechanisms,
        image.quotas().all().stream()
            .filter(it -> isOfTeam(it.entity()))
            .map(OwnerView::quota)
            .toList(),
        obstacles);
  }

  private static OwnedTeam.Quota quota(QuotasImage.Quotas quotas) {
    Map<String, Optional<String>> entity = new TreeMap<>();
    quotas.entity().parts().forEach(it -> entity.put(it.kind().kafkaName(), it.name()));
    return new OwnedTeam.Quota(entity, quotas.values());
  }

  private boolean isUserOfTeam(String user) {
    String principal = Team.USER_TYPE + user;
    return owner.isMember(principal) || owner.hasNameOfTeam(principal);
  }

  private List<String> mechanismsOf(String user) {
    return owner.image().credentials().of(user).keySet().stream()
        .sorted()
        .map(ScramMechanism::saslName)
        .toList();
  }

  private boolean isOfTeam(QuotaEntity entity) {
    QuotaEntity.Part first = entity.parts().getFirst();
    return switch (first.kind()) {
      case USER -> first.name().filter(this::isUserOfTeam).isPresent();
      case CLIENT_ID -> first.name().filter(owner.team()::ownsTopic).isPresent();
      case IP -> false;
    };
  }
}
