package io.dure.schema;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * What a schema declares about a value, in the terms of its decoded JSON. It is the same for all
 * formats, and tells how to read a cell of a table and which fields a rule may name.
 *
 * @param isOptional whether an object may lack the value
 * @param symbols the values of an enum
 * @param members supplies the fields of an object on demand, because types may be recursive
 */
public record DeclaredType(
    Kind kind,
    boolean isNullable,
    boolean isOptional,
    List<String> symbols,
    Supplier<SequencedMap<String, DeclaredType>> members) {
  public enum Kind {
    TEXT,
    INTEGER,
    NUMBER,
    BOOLEAN,
    DATE,
    /** A date and a time without a zone. */
    LOCAL_TIME,
    INSTANT,
    /** An object whose fields are declared. */
    OBJECT,
    /** An array, a map, or one of several kinds. */
    OTHER
  }

  public static DeclaredType of(Kind kind) {
    return new DeclaredType(kind, false, false, List.of(), LinkedHashMap::new);
  }

  static DeclaredType oneOf(List<String> symbols) {
    return new DeclaredType(Kind.TEXT, false, false, symbols, LinkedHashMap::new);
  }

  static DeclaredType object(Supplier<SequencedMap<String, DeclaredType>> members) {
    return new DeclaredType(Kind.OBJECT, false, false, List.of(), members);
  }

  /** Returns the type of a value that has one of these types, none of which is null. */
  static DeclaredType union(List<DeclaredType> types, boolean isNullable) {
    Set<Kind> kinds = types.stream().map(DeclaredType::kind).collect(Collectors.toSet());
    DeclaredType type;
    if (types.size() == 1) {
      type = types.getFirst();
    } else if (!types.isEmpty() && Set.of(Kind.INTEGER, Kind.NUMBER).containsAll(kinds)) {
      type = of(Kind.NUMBER);
    } else {
      type = of(Kind.OTHER);
    }
    return new DeclaredType(
        type.kind, isNullable || type.isNullable, type.isOptional, type.symbols, type.members);
  }

  DeclaredType optional() {
    return new DeclaredType(kind, isNullable, true, symbols, members);
  }
}
