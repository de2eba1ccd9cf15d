package io.dure.console.records;

import io.dure.base.NodeId;
import io.dure.console.node.NodeView;
import io.dure.console.node.PeerConsoles;
import io.dure.rpc.ConsoleRequest.Records;
import io.dure.rpc.ConsoleRequest.Records.Part;
import io.dure.rpc.ConsoleRequest.Search;
import io.dure.rpc.ConsoleRequest.Search.Conditions;
import io.dure.rpc.PartitionPage;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The responses of all leaders to a request for a page of records.
 *
 * @param decodeError why some values were searched as stored instead of as decoded text
 */
public record LeaderPages(List<PartitionPage> parts, Optional<String> decodeError) {

  /** Sends each leader its share of the request. Blocks. */
  public static LeaderPages fetch(NodeView nodeView, Records request, Conditions conditions) {
    Map<NodeId, List<Part>> shares = new HashMap<>();
    for (Part part : request.parts()) {
      PeerConsoles.leader(nodeView, request.topic(), part.partition())
          .ifPresent(leader -> shares.computeIfAbsent(leader, _ -> new ArrayList<>()).add(part));
    }
    if (conditions.equals(Conditions.NONE)) {
      Collection<Records.Response> pages =
          PeerConsoles.each(nodeView, each(shares, it -> with(request, it))).values();
      return new LeaderPages(
          pages.stream().flatMap(it -> it.parts().stream()).toList(), Optional.empty());
    }
    Collection<Search.Response> found =
        PeerConsoles.each(nodeView, each(shares, it -> new Search(with(request, it), conditions)))
            .values();
    return new LeaderPages(
        found.stream().flatMap(it -> it.parts().stream()).toList(),
        found.stream().flatMap(it -> it.decodeError().stream()).findFirst());
  }

  private static Records with(Records request, List<Part> parts) {
    return new Records(request.topic(), request.from(), request.limit(), request.find(), parts);
  }

  private static <Q> Map<NodeId, Q> each(
      Map<NodeId, List<Part>> shares, Function<List<Part>, Q> request) {
    return shares.entrySet().stream()
        .collect(Collectors.toMap(Map.Entry::getKey, share -> request.apply(share.getValue())));
  }
}
