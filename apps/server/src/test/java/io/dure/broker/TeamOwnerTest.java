package io.dure.broker;

import static io.dure.security.AclOperation.ALL;
import static io.dure.security.AclOperation.READ;
import static io.dure.security.AclOperation.WRITE;
import static io.dure.security.ResourceType.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.broker.request.Denial;
import io.dure.metadata.Access;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.FeatureLevel;
import io.dure.metadata.MetadataRecord;
import io.dure.metadata.password.PasswordChange;
import io.dure.metadata.team.Team;
import io.dure.metadata.team.TeamChange;
import io.dure.metadata.team.TeamRole;
import io.dure.rpc.AdminRequest;
import io.dure.rpc.ClientAdminRequest.DisconnectClients;
import io.dure.rpc.ClientAdminRequest.Selection;
import io.dure.rpc.OwnedTeam;
import io.dure.rpc.PasswordAdminRequest.ChangePassword;
import io.dure.rpc.TeamAdminRequest.ChangeTeam;
import io.dure.rpc.TeamAdminRequest.DescribeOwnedTeam;
import io.dure.rpc.TeamAdminRequest.ShareTopics;
import io.dure.rpc.TeamAdminRequest.TeamOutcome;
import io.dure.security.Acl;
import io.dure.security.AclFilter;
import io.dure.security.AclOperation;
import io.dure.security.Authorizer;
import io.dure.security.ClientPermissions;
import io.dure.security.PermissionType;
import io.dure.security.ResourcePattern;
import io.dure.security.ResourceType;
import io.dure.security.ScramCredential;
import io.dure.security.ScramMechanism;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData.ScramCredentialDeletion;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData.ScramCredentialUpsertion;
import org.apache.kafka.common.message.AlterUserScramCredentialsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what the owner of a team can do to users, with real ACLs and the real controller. */
class TeamOwnerTest {
  /** The name of the super user is reserved for this team. */
  private static final Team TEAM = new Team("the", "the.", List.of(), Team.Limits.NONE);

  private static final Team OTHER = new Team("other", "the-other.", List.of(), Team.Limits.NONE);
  private static final String OWNER = "the-owner";
  private static final Authorizer AUTHORIZER =
      new Authorizer(Set.of(AuthorizationFixture.SUPER_USER), false);

  /** The members of the team, and the users and names around it. */
  private static final List<String> USERS =
      List.of(
          OWNER,
          "the-api",
          "the-reader-of-other",
          "CN=batch",
          "the-new",
          "the.second",
          "the-super-user",
          "the-granted",
          "the-loner",
          "the-other-api",
          "the-other-new",
          "theatre",
          "*",
          "ANONYMOUS");

  private final AuthorizationFixture fixture = new AuthorizationFixture(true);
  private final Random random = new Random(0);

  @BeforeEach
  void createTeams() {
    fixture.cluster.write(
        FeatureLevel.RELEASE_0_6.record(),
        new MetadataRecord.TeamChanged(TEAM),
        new MetadataRecord.TeamChanged(OTHER));
    addMember(TEAM, OWNER, TeamRole.OWNER);
    addMember(TEAM, "the-api", TeamRole.WRITER);
    addMember(TEAM, "the-reader-of-other", TeamRole.READER);
    addMember(TEAM, "CN=batch", TeamRole.READER);
    addMember(OTHER, "the-other-api", TeamRole.OWNER);
    addAcl(acl("the-reader-of-other", READ, "the-other.a"));
    addAcl(acl("the-granted", ALL, "*"));
    for (String user :
        List.of(OWNER, "the-api", "the-reader-of-other", "the-loner", "the-other-api")) {
      fixture.cluster.write(
          new MetadataRecord.ScramCredentialChanged(
              user, ScramMechanism.SHA_256, Optional.of(credential("salt"))));
    }
    RealController.attach(fixture.cluster);
  }

  private void addMember(Team team, String user, TeamRole role) {
    new TeamChange.AddMember(team.name(), principal(user), role)
        .records(image())
        .forEach(fixture.cluster::write);
  }

  private void addAcl(Acl acl) {
    fixture.cluster.write(new MetadataRecord.AclCreated(acl));
  }

  private static Acl acl(String user, AclOperation operation, String topic) {
    var resource = ResourcePattern.literal(TOPIC, topic);
    return new Acl(resource, principal(user), Acl.ANY_HOST, operation, PermissionType.ALLOW);
  }

  private static String principal(String user) {
    return "User:" + user;
  }

  private ClusterImage image() {
    return fixture.cluster.image();
  }

  private byte[] randomKey() {
    byte[] key = new byte[32];
    random.nextBytes(key);
    return key;
  }

  private ScramCredential credential(String salt) {
    String key = Base64.getEncoder().encodeToString(randomKey());
    return new ScramCredential(salt, key, key, 4_096);
  }

  private ClientPermissions permissionsOf(String user) {
    return AUTHORIZER.permissionsOf(principal(user), "127.0.0.1", image().acls());
  }

  private Access logIn(String user) {
    fixture.cluster.principal = principal(user);
    ClientPermissions permissions = permissionsOf(user);
    return new Access() {
      @Override
      public boolean allows(AclOperation operation, ResourceType type, String name) {
        return permissions.decide(operation, type, name).allowed();
      }

      @Override
      public boolean allowsQuietly(AclOperation operation, ResourceType type, String name) {
        return allows(operation, type, name);
      }

      @Override
      public boolean allowsOnAny(AclOperation operation, ResourceType type) {
        return permissions.allowsOnAny(operation, type);
      }
    };
  }

  private Object send(String actor, AdminRequest<?> request) {
    return fixture.call(request, logIn(actor));
  }

  private Object add(String actor, String user, TeamRole role) {
    return send(actor, new ChangeTeam(new TeamChange.AddMember("the", principal(user), role)));
  }

  private Object remove(String actor, String user) {
    return send(actor, new ChangeTeam(new TeamChange.RemoveMember("the", principal(user))));
  }

  private boolean alter(String actor, AlterUserScramCredentialsRequestData request) {
    AlterUserScramCredentialsResponseData response =
        fixture.call(ApiKeys.ALTER_USER_SCRAM_CREDENTIALS, 0, request, logIn(actor));
    return response.results().stream().allMatch(it -> it.errorCode() == 0);
  }

  private boolean setPassword(String actor, String... users) {
    var request = new AlterUserScramCredentialsRequestData();
    for (String user : users) {
      request
          .upsertions()
          .add(
              new ScramCredentialUpsertion()
                  .setName(user)
                  .setMechanism((byte) 1)
                  .setIterations(4_096)
                  .setSalt(randomKey())
                  .setSaltedPassword(randomKey()));
    }
    return alter(actor, request);
  }

  private boolean deletePassword(String actor, String user) {
    var deletion = new ScramCredentialDeletion().setName(user).setMechanism((byte) 1);
    return alter(actor, new AlterUserScramCredentialsRequestData().setDeletions(List.of(deletion)));
  }

  private Object rotate(String actor, String user) {
    String salt =
        image().credentials().of(ScramMechanism.SHA_256, user).map(it -> it.salt()).orElse("salt");
    var change =
        new PasswordChange.Rotate(user, Map.of(ScramMechanism.SHA_256, credential(salt)), 1);
    return send(actor, new ChangePassword(change));
  }

  @Test
  void ownerAddsRotatesDisconnectsAndDeletesAMember() {
    assertThat(add(OWNER, "the-new", TeamRole.WRITER)).isEqualTo(new TeamOutcome(true));
    assertThat(setPassword(OWNER, "the-new")).isTrue();
    assertThat(rotate(OWNER, "the-new")).isInstanceOf(ChangePassword.Response.class);
    assertThat(send(OWNER, new DisconnectClients(Selection.ofUser("User:the-new"))))
        .isInstanceOf(DisconnectClients.Response.class);
    assertThat(remove(OWNER, "the-new")).asString().contains("must delete the user");
    assertThat(deletePassword(OWNER, "the-new")).isTrue();
    assertThat(remove(OWNER, "the-new")).isEqualTo(new TeamOutcome(true));

    assertThat(fixture.audited).hasSize(6).allMatch(it -> it.startsWith("User:the-owner"));
  }

  @Test
  void rejectionsNameTheirCause() {
    assertThat(add(OWNER, "theatre", TeamRole.READER)).asString().contains("such as the-NAME");
    assertThat(add(OWNER, "the-other-new", TeamRole.READER)).asString().contains("such as");
    assertThat(add(OWNER, "the-loner", TeamRole.READER)).asString().contains("already exists");
    assertThat(add(OWNER, "the-granted", TeamRole.READER)).asString().contains("outside team");
    assertThat(add(OWNER, "the-super-user", TeamRole.READER)).asString().contains("outside team");
    assertThat(rotate(OWNER, "the-reader-of-other")).asString().contains("outside team");
    assertThat(rotate(OWNER, "the-other-api")).asString().contains("not a member");
    assertThat(add("the-api", "the-new", TeamRole.READER)).asString().contains("ALTER");
    assertThat(setPassword(OWNER, "the-api", "the-loner")).isFalse();
    var byAddress = new Selection(Optional.empty(), Optional.empty(), Optional.of("10.0.0.1"));
    assertThat(send(OWNER, new DisconnectClients(byAddress))).isInstanceOf(Denial.class);
    assertThat(send(OWNER, new DisconnectClients(Selection.ofUser("User:the-other-api"))))
        .isInstanceOf(Denial.class);

    assertThat(fixture.audited).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void restrictedOwnerCannotEvadeThroughItsMembers(boolean isDenied) {
    var hidden = ResourcePattern.literal(TOPIC, "the.hidden");
    fixture.cluster.write(
        isDenied
            ? new MetadataRecord.AclCreated(
                new Acl(hidden, principal(OWNER), Acl.ANY_HOST, READ, PermissionType.DENY))
            : new MetadataRecord.AclDeleted(
                TeamRole.OWNER.acls(TEAM, principal(OWNER)).getFirst()));
    RealController.attach(fixture.cluster);

    assertThat(add(OWNER, "the-new", TeamRole.READER)).isInstanceOf(Denial.class);
    assertThat(add(OWNER, OWNER, TeamRole.OWNER)).isInstanceOf(Denial.class);
    assertThat(setPassword(OWNER, "the-api")).isFalse();
  }

  @Test
  void onlyAnOwnerSeesTheAccessOfItsTeamAndOfNoOther() {
    var request = new DescribeOwnedTeam(List.of("User:the-new", "User:theatre"));

    OwnedTeam owned = ((DescribeOwnedTeam.Response) send(OWNER, request)).team().orElseThrow();

    assertThat(owned.acls()).isNotEmpty().allMatch(it -> it.resource().name().contains("the."));
    assertThat(owned.mechanisms())
        .containsOnlyKeys(OWNER, "the-api", "the-reader-of-other", "the-loner");
    assertThat(owned.obstacles()).containsOnlyKeys("User:the-reader-of-other", "User:theatre");
    assertThat(send("the-api", request))
        .isEqualTo(new DescribeOwnedTeam.Response(Optional.empty()));
  }

  @Test
  void analystCommitsOnlyInItsOwnGroupsAndCreatorDeletesOnlyItsOwnTopics() {
    add(OWNER, "the-ann", TeamRole.ANALYST);
    add(OWNER, "the-app", TeamRole.CREATOR);
    Access analyst = logIn("the-ann");
    Access creator = logIn("the-app");

    assertThat(analyst.allows(READ, TOPIC, "the.a")).isTrue();
    assertThat(analyst.allows(WRITE, TOPIC, "the.a")).isFalse();
    assertThat(analyst.allows(READ, ResourceType.GROUP, "the.the-ann/report")).isTrue();
    assertThat(analyst.allows(READ, ResourceType.GROUP, "the.billing")).isFalse();
    assertThat(analyst.allows(AclOperation.DESCRIBE, ResourceType.GROUP, "the.billing")).isTrue();
    assertThat(creator.allows(AclOperation.CREATE, TOPIC, "the.a")).isTrue();
    assertThat(creator.allows(AclOperation.DELETE, TOPIC, "the.a")).isFalse();
    assertThat(creator.allows(AclOperation.DELETE, TOPIC, "the.the-app-x-repartition")).isTrue();
  }

  @Test
  void newRolesWaitForTheFinalizedUpgrade() {
    fixture.cluster.write(new MetadataRecord.FeatureLevelSet("dure.version", 4));
    RealController.attach(fixture.cluster);

    assertThat(add(OWNER, "the-ann", TeamRole.ANALYST)).asString().contains("upgrade finalize");
    assertThat(add(OWNER, "the-ann", TeamRole.READER)).isEqualTo(new TeamOutcome(true));
  }

  /** The owner also acts as each user whose password it has set. */
  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4, 5, 6})
  void noSequenceOfActionsGivesAnyoneAPermissionOutsideTheTeam(int seed) {
    random.setSeed(seed);
    Set<String> controlled = new TreeSet<>(Set.of(OWNER));
    Set<Acl> outside = aclsOutside();
    int changes = 0;
    for (int step = 0; step < 300; step++) {
      ClusterImage before = image();

      String action = act(pick(actors(controlled)));

      changes += image().endOffset() > before.endOffset() ? 1 : 0;
      for (String user : USERS) {
        if (!image().credentials().of(user).equals(before.credentials().of(user))) {
          assertThat(image().teams().ofPrincipal(principal(user))).as(action).contains(TEAM);
          controlled.add(user);
        }
      }
      assertThat(aclsOutside()).as(action).isEqualTo(outside);
      assertThat(controlled).as(action).doesNotContain("the-super-user", "the-loner");
      assertThat(outside)
          .as(action)
          .noneMatch(it -> controlled.contains(it.principal().substring(5)));
      assertThat(image().teams().all()).as(action).containsExactlyInAnyOrder(TEAM, OTHER);
      assertThat(controlled)
          .as(action)
          .filteredOn(it -> !image().credentials().of(it).isEmpty())
          .allMatch(it -> image().teams().ofPrincipal(principal(it)).isPresent());
    }
    assertThat(changes).isGreaterThan(15);
    assertThat(controlled).hasSizeGreaterThan(1);
  }

  private List<String> actors(Set<String> controlled) {
    List<String> actors = new ArrayList<>(controlled);
    actors.addAll(List.of(OWNER, OWNER, OWNER));
    return actors;
  }

  private Set<Acl> aclsOutside() {
    Set<Acl> outside = new HashSet<>(image().acls().matching(AclFilter.ALL));
    outside.removeIf(it -> it.resource().name().matches("(dlq\\.)?the\\..*"));
    return outside;
  }

  private <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  /** The first owner keeps its role, so that the sequence can continue. */
  private String act(String actor) {
    String user = pick(USERS.subList(1, USERS.size()));
    String team = pick(List.of("the", "the", "the", "other"));
    TeamRole role = pick(List.of(TeamRole.values()));
    Acl shared =
        acl(user, pick(List.of(READ, WRITE, ALL)), pick(List.of("the.a", "the-other.a", "*")));
    var larger = new Team("the", "t", List.of(), Team.Limits.NONE);
    int kind = random.nextInt(10);
    Object outcome =
        switch (kind) {
          case 0, 1 ->
              send(actor, new ChangeTeam(new TeamChange.AddMember(team, principal(user), role)));
          case 2 -> send(actor, new ChangeTeam(new TeamChange.RemoveMember(team, principal(user))));
          case 3 -> setPassword(actor, user);
          case 4 -> setPassword(actor, "the-api", user);
          case 5 -> deletePassword(actor, user);
          case 6 -> rotate(actor, user);
          case 7 -> send(actor, new ShareTopics(share(team, shared)));
          case 8 -> send(actor, new ChangeTeam(share(team, shared)));
          default ->
              send(
                  actor,
                  new ChangeTeam(
                      random.nextBoolean()
                          ? new TeamChange.Delete(team)
                          : new TeamChange.Define(Optional.of(TEAM), larger)));
        };
    return "action %d of %s on %s in %s: %s".formatted(kind, actor, user, team, outcome);
  }

  private TeamChange.Share share(String team, Acl acl) {
    return new TeamChange.Share(team, List.of(acl), random.nextBoolean());
  }
}
