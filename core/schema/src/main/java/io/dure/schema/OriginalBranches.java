package io.dure.schema;

import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.databind.JsonNode;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.avro.Schema;

/** The alternatives of Avro unions in a record that is being corrected. Used for one record. */
final class OriginalBranches {
  private static final int NONE = -1;

  /** An alternative, and the position of its value in the original's JSON. */
  record Use(JsonPointer at, Schema alternative) {}

  private final Set<Schema> anywhere = newSet();
  private final Map<String, Set<Schema>> byPath = new HashMap<>();
  private final IdentityHashMap<JsonNode, Map<JsonNode, Integer>> indexes = new IdentityHashMap<>();

  /** Notes an alternative for the field of the correction that corresponds to its value. */
  void add(Use use, JsonNode original, JsonInput correction) {
    anywhere.add(use.alternative());
    JsonNode before = original;
    JsonInput after = correction;
    for (JsonPointer at = use.at(); !at.matches(); at = at.tail()) {
      if (before.isArray()) {
        int index = newIndex(before, at.getMatchingIndex(), after.json());
        if (index == NONE) {
          return;
        }
        before = before.path(at.getMatchingIndex());
        after = after.element(index);
      } else {
        before = before.path(at.getMatchingProperty());
        after = after.field(at.getMatchingProperty());
      }
    }
    byPath.computeIfAbsent(after.path(), _ -> newSet()).add(use.alternative());
  }

  /** Returns the alternatives of a field's own original, and then those of the whole record. */
  List<Set<Schema>> preferredFor(JsonInput field) {
    return List.of(byPath.getOrDefault(field.path(), Set.of()), anywhere);
  }

  /** Follows an element that has stayed, moved or been edited in place, if that is unambiguous. */
  private int newIndex(JsonNode before, int index, JsonNode after) {
    if (!after.isArray()) {
      return NONE;
    }
    JsonNode element = before.path(index);
    boolean sameSize = before.size() == after.size();
    if (sameSize && element.equals(after.path(index))) {
      return index;
    }
    if (indexes(before).getOrDefault(element, NONE) == index
        && indexes(after).containsKey(element)) {
      return indexes(after).getOrDefault(element, NONE);
    }
    return sameSize && !indexes(before).containsKey(after.path(index)) ? index : NONE;
  }

  /** Returns the index of each element, which is {@link #NONE} for a repeated one. */
  private Map<JsonNode, Integer> indexes(JsonNode array) {
    return indexes.computeIfAbsent(
        array,
        _ -> {
          var found = new HashMap<JsonNode, Integer>();
          for (int i = 0; i < array.size(); i++) {
            found.merge(array.path(i), i, (_, _) -> NONE);
          }
          return found;
        });
  }

  private static Set<Schema> newSet() {
    return Collections.newSetFromMap(new IdentityHashMap<>(2));
  }
}
