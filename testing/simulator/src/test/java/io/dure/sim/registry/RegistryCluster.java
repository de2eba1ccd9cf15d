package io.dure.sim.registry;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.broker.request.RequestContext;
import io.dure.controller.api.Command;
import io.dure.controller.api.CommandResult;
import io.dure.metadata.RegistryTopic;
import io.dure.metadata.TopicImage;
import io.dure.rpc.RegistryQuery;
import io.dure.rpc.RegistryRequest;
import io.dure.rpc.RegistryResponse;
import io.dure.sim.SimClient;
import io.dure.sim.SimClient.Pending;
import io.dure.sim.SimCluster;
import io.dure.sim.broker.CompleteBrokers;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Three complete brokers without random faults, for scripted tests of the registry. */
final class RegistryCluster {
  final SimCluster cluster = new SimCluster(1, 3, 1);
  final CompleteBrokers brokers = new CompleteBrokers(cluster.scheduler(), cluster.rng().split());
  final SimClient admin = new SimClient(cluster);

  RegistryCluster(Map<String, String> settings) {
    brokers.attachTo(cluster);
    cluster.withSettings(_ -> settings).startAll();
    admin.awaitServing();
  }

  Pending<RegistryResponse> send(NodeId to, RegistryRequest<RegistryResponse> request) {
    Pending<RegistryResponse> response = new Pending<>();
    brokers.alive().stream()
        .filter(it -> it.sim().id().equals(to))
        .findFirst()
        .orElseThrow()
        .handlers()
        .userRequests()
        .handle(
            RequestContext.Origin.CONSOLE,
            Optional.empty(),
            request,
            response,
            rejection -> {
              throw new AssertionError(rejection);
            });
    return response;
  }

  RegistryResponse await(Pending<RegistryResponse> response) {
    cluster.runUntil("a response", 11_000, response::isDone);
    return response.get();
  }

  RegistryResponse call(NodeId to, RegistryRequest<RegistryResponse> request) {
    return await(send(to, request));
  }

  static RegistryRequest.RegisterSchema registration(long number) {
    return new RegistryRequest.RegisterSchema("s", RegistryModel.schema(number));
  }

  static RegistryRequest.ReadRegistry byId(int id) {
    return new RegistryRequest.ReadRegistry(new RegistryQuery.GetById(id, Optional.empty(), false));
  }

  int register(NodeId to, long number) {
    RegistryResponse response = call(to, registration(number));
    assertThat(response).isInstanceOf(RegistryResponse.Registered.class);
    return ((RegistryResponse.Registered) response).entry().id();
  }

  TopicImage topic() {
    return admin.controller().image().topic(RegistryTopic.NAME).orElseThrow();
  }

  PartitionId partition() {
    return new PartitionId(topic().id(), 0);
  }

  NodeId leader() {
    return admin.awaitLeader(partition());
  }

  List<NodeId> except(NodeId node) {
    return cluster.voters().stream().filter(it -> !it.equals(node)).toList();
  }

  CommandResult.Result configure(String topic, String key, String value) {
    var change = new Command.ConfigChange(key, Command.Change.SET, value);
    var alteration =
        new Command.Alteration(new Command.ConfigTarget.Topic(topic), false, List.of(change));
    CommandResult result =
        admin.execute(new Command.AlterConfigs(List.of(alteration), false, Optional.empty()));
    return ((CommandResult.ConfigsAltered) result).resources().getFirst();
  }

  /** Returns the error code, or 0. */
  static int code(RegistryResponse response) {
    return response instanceof RegistryResponse.Failure failure ? failure.code() : 0;
  }
}
