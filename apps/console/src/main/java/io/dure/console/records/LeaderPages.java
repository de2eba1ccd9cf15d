package io.dure.console.records;

import io.dure.base.NodeId;
import io.dure.base.TopicId;
import io.dure.operations.NodeView;
import io.dure.operations.PeerConsoles;
import io.dure.rpc.ConsoleRequest.Records;
import io.dure.rpc.ConsoleRequest.Records.Part;
import io.dure.rpc.ConsoleRequest.Search;
import io.dure.rpc.ConsoleRequest.Search.Conditions;
import io.dure.rpc.ConsoleRequest.User;
import io.dure.rpc.PartitionPage;
import io.dure.search.FieldPresence;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The responses of all leaders to a request for a page of records.
 *
 * @param decodeError why some values were searched as stored instead of as decoded text
 */
public record LeaderPages(List<PartitionPage> parts, Optional<String> decodeError) {

  /** Sends each leader its share of the request, and notes the fields that it found. Blocks. */
  public static LeaderPages fetch(
      NodeView nodeView,
      TopicId topic,
      Records request,
      Conditions conditions,
      FieldPresence presence,
      Optional<User> user) {
    Map<NodeId, List<Part>> shares = new HashMap<>();
    for (Part part : request.parts()) {
      PeerConsoles.leader(nodeView, request.topic(), part.partition())
          .ifPresent(leader -> shares.computeIfAbsent(leader, _ -> new ArrayList<>()).add(part));
    }
    Map<NodeId, Search> searches = new HashMap<>();
    shares.forEach((leader, parts) -> {
      var share =
          new Records(request.topic(), request.from(), request.limit(), request.find(), parts);
      searches.put(leader, new Search(share, conditions, user, Optional.of(topic)));
    });
    List<PartitionPage> parts = new ArrayList<>();
    Optional<String> decodeError = Optional.empty();
    for (Search.Response response : PeerConsoles.each(nodeView, searches).values()) {
      parts.addAll(response.parts());
      response.fields().ifPresent(fields -> fields.forEach(presence::note));
      decodeError = decodeError.or(response::decodeError);
    }
    return new LeaderPages(parts, decodeError);
  }
}
