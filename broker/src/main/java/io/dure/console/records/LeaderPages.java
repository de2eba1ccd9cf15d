package io.dure.console.records;

import io.dure.base.NodeId;
import io.dure.console.node.NodeView;
import io.dure.console.node.PeerConsoles;
import io.dure.rpc.ConsoleRequest.Records;
import io.dure.rpc.ConsoleRequest.Records.Part;
import io.dure.rpc.ConsoleRequest.Search;
import io.dure.rpc.ConsoleRequest.Search.Conditions;
import io.dure.rpc.PartitionPage;
import io.dure.rpc.PartitionPage.Range;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The responses of all leaders to a request for a page of records.
 *
 * @param unsupported the partitions whose leader runs a release that cannot apply the conditions
 * @param decodeError why some values were searched as stored instead of as decoded text
 */
public record LeaderPages(
    List<PartitionPage> parts, List<Integer> unsupported, Optional<String> decodeError) {

  /** Sends each leader its share of the request. Blocks. */
  public static LeaderPages fetch(NodeView nodeView, Records asked, Conditions conditions) {
    Map<NodeId, List<Part>> shares = new HashMap<>();
    for (Part part : asked.parts()) {
      PeerConsoles.leader(nodeView, asked.topic(), part.partition())
          .ifPresent(leader -> shares.computeIfAbsent(leader, _ -> new ArrayList<>()).add(part));
    }
    if (conditions.equals(Conditions.NONE)) {
      return new LeaderPages(
          records(nodeView, shares, asked, asked.find()), List.of(), Optional.empty());
    }
    Map<NodeId, Search.Response> responses =
        PeerConsoles.each(nodeView, each(shares, it -> new Search(with(asked, it), conditions)));
    List<PartitionPage> parts = new ArrayList<>();
    responses.values().forEach(response -> parts.addAll(response.parts()));
    shares.keySet().removeAll(responses.keySet());
    List<Integer> unsupported = List.of();
    if (asked.find().isEmpty() && conditions.isOneWord()) {
      // Every release can search for one text.
      parts.addAll(records(nodeView, shares, asked, conditions.words().getFirst()));
    } else {
      unsupported = unsupported(nodeView, shares, asked);
    }
    return new LeaderPages(
        parts,
        unsupported,
        responses.values().stream().flatMap(it -> it.decodeError().stream()).findFirst());
  }

  private static List<PartitionPage> records(
      NodeView nodeView, Map<NodeId, List<Part>> shares, Records asked, String find) {
    Map<NodeId, Records> requests =
        each(shares, parts -> new Records(asked.topic(), asked.from(), asked.limit(), find, parts));
    return PeerConsoles.each(nodeView, requests).values().stream()
        .flatMap(response -> response.parts().stream())
        .toList();
  }

  /**
   * Returns the partitions of the leaders that respond to a trivial {@link Records} request but not
   * to a trivial {@link Search}. This distinguishes an earlier release from a slow or failed
   * broker.
   */
  private static List<Integer> unsupported(
      NodeView nodeView, Map<NodeId, List<Part>> silent, Records asked) {
    var suspects = new HashMap<>(silent);
    Map<NodeId, Records> reads = each(suspects, parts -> probe(asked, parts));
    suspects.keySet().retainAll(PeerConsoles.each(nodeView, reads).keySet());
    Map<NodeId, Search> searches =
        each(suspects, parts -> new Search(probe(asked, parts), Conditions.NONE));
    suspects.keySet().removeAll(PeerConsoles.each(nodeView, searches).keySet());
    return suspects.values().stream().flatMap(List::stream).map(Part::partition).sorted().toList();
  }

  /** Requests an empty range. Release e4e672d3 does not respond to an empty list of parts. */
  private static Records probe(Records asked, List<Part> parts) {
    var empty =
        new Part(
            parts.getFirst().partition(), Optional.of(new Range(0, 0)), PartitionPage.NO_TIMESTAMP);
    return new Records(asked.topic(), asked.from(), 1, "", List.of(empty));
  }

  private static Records with(Records asked, List<Part> parts) {
    return new Records(asked.topic(), asked.from(), asked.limit(), asked.find(), parts);
  }

  private static <Q> Map<NodeId, Q> each(
      Map<NodeId, List<Part>> shares, Function<List<Part>, Q> request) {
    return shares.entrySet().stream()
        .collect(Collectors.toMap(Map.Entry::getKey, share -> request.apply(share.getValue())));
  }
}
