package io.dure.schema.rules;

import java.math.BigDecimal;

/** The messages of {@link JsonInclusion}. */
final class JsonProblems {
  private JsonProblems() {}

  static Incompatibility value(String path, JsonDocuments writer, Subschema reader) {
    String keyword = reader.kinds.contains(writer.kind()) ? "enum" : "type";
    return rejected(path, writer, keyword);
  }

  static Incompatibility rejected(String path, JsonDocuments writer, String keyword) {
    String value = writer.description();
    return new Incompatibility(
        path,
        "the writer allows " + value + ", but the reader's " + keyword + " does not",
        "keep allowing " + value,
        "do not allow " + value + " here, or put it into a new property");
  }

  static Incompatibility bound(String path, String keyword, BigDecimal number) {
    String bound = keyword + " " + number.toPlainString();
    return new Incompatibility(
        path,
        "the writer allows values that violate the reader's " + bound,
        "remove " + keyword + ", or relax it to the registered value",
        "keep " + bound + ", or a stricter one");
  }

  static Incompatibility required(String path) {
    return new Incompatibility(
        path,
        "the reader requires this property, but the writer does not",
        "remove it from \"required\"",
        "keep it in \"required\"");
  }

  static Incompatibility forbidden(String path) {
    String what = path.endsWith("*") ? "additional properties" : "this property";
    return new Incompatibility(
        path,
        "the writer allows "
            + what
            + ", but the reader forbids "
            + (path.endsWith("*") ? "them" : "it"),
        "keep allowing " + what,
        "do not allow " + what + ", or use the compatibility BACKWARD");
  }

  static Incompatibility open(String path) {
    return new Incompatibility(
        path,
        "the reader restricts this property, but the writer allows any value, as it does for"
            + " every undeclared property unless \"additionalProperties\" is false",
        "declare the property as {}, or use the compatibility FORWARD, which lets an open schema"
            + " gain properties",
        "keep the property's declaration, or set \"additionalProperties\" to false");
  }

  static Incompatibility overlap(String path) {
    return new Incompatibility(
        path,
        "a value of the writer may match several branches of the reader's oneOf",
        "use anyOf, or give each branch a required property with its own const",
        "keep the oneOf unchanged, or remove whole branches");
  }

  static Incompatibility undecided(String path, String keyword) {
    String name = keyword.replace("invalid ", "");
    return new Incompatibility(
        path,
        "compatibility cannot be decided, because the writer does not have the reader's "
            + name
            + ((name.startsWith("unevaluated") || name.endsWith("Ref"))
                ? " with the same schemas around it"
                : " in the same form"),
        "restore the registered form of " + name + ", or remove the keyword",
        "restore the registered form of " + name);
  }
}
