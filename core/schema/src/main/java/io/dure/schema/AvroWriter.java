package io.dure.schema;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.dure.schema.budget.WorkBudget;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.apache.avro.Schema;

/** Encodes JSON in the form that {@link AvroReader} decodes to. Used for one record. */
final class AvroWriter {
  private static final int MAX_REPORTED = 3;
  private static final int MAX_REASON_CHARS = 300;

  /**
   * A type of a union that fits a value, and the positions of its index and value in the buffer.
   */
  private record Fit(Schema type, int start, int valueStart, int end) {}

  private final WorkBudget budget = WorkBudget.current();
  private final AvroBuffer out = new AvroBuffer();
  private final OriginalBranches original;

  AvroWriter(OriginalBranches original) {
    this.original = original;
  }

  byte[] encode(Schema schema, JsonInput input) throws IOException, DecodingException {
    write(schema, input);
    return out.toArray();
  }

  private void write(Schema schema, JsonInput input) throws IOException, DecodingException {
    switch (schema.getType()) {
      case RECORD -> record(schema, input);
      case ARRAY -> {
        List<JsonInput> elements = input.elements();
        startBlock(elements.size());
        for (JsonInput element : elements) {
          write(schema.getElementType(), element);
        }
        out.writeLong(0);
      }
      case MAP -> {
        Map<String, JsonInput> entries = input.entries();
        startBlock(entries.size());
        for (Map.Entry<String, JsonInput> entry : entries.entrySet()) {
          out.writeBytes(entry.getValue().with(TextNode.valueOf(entry.getKey())).utf8());
          write(schema.getValueType(), entry.getValue());
        }
        out.writeLong(0);
      }
      case UNION -> union(schema, input);
      case ENUM -> {
        if (!input.json().isTextual() || !schema.hasEnumSymbol(input.json().asText())) {
          throw input.expectedOneOf(schema.getEnumSymbols());
        }
        out.writeLong(schema.getEnumOrdinal(input.json().asText()));
      }
      case STRING -> out.writeBytes(input.utf8());
      case BYTES -> out.writeBytes(AvroScalars.bytes(schema, input));
      case FIXED -> out.writeFixed(AvroScalars.bytes(schema, input));
      case INT, LONG -> out.writeLong(AvroScalars.integer(schema, input));
      case FLOAT -> out.writeFloat(input.float32());
      case DOUBLE -> out.writeDouble(input.float64());
      case BOOLEAN -> out.writeBoolean(input.bool());
      case NULL -> input.require(input.json().isNull(), "null");
    }
  }

  private void startBlock(int count) {
    if (count > 0) {
      out.writeLong(count);
    }
  }

  private void record(Schema schema, JsonInput input) throws IOException, DecodingException {
    input.require(input.json().isObject(), "an object");
    for (Map.Entry<String, JsonNode> given : input.json().properties()) {
      budget.spend(1);
      if (schema.getField(given.getKey()) == null) {
        throw input.unknown(
            given.getKey(), () -> schema.getFields().stream().map(Schema.Field::name).toList());
      }
    }
    for (Schema.Field field : schema.getFields()) {
      JsonInput value = input.field(field.name());
      if (value.json().isMissingNode()) {
        new AvroDefaults(out).write(field, value);
      } else {
        write(field.schema(), value);
      }
    }
  }

  /**
   * Writes each type that fits, and keeps one. As in Avro's JSON encoding, an object such as <code>
   * {"long": 1}</code> names the type.
   */
  private void union(Schema union, JsonInput input) throws IOException, DecodingException {
    JsonNode json = input.json();
    List<Schema> types = union.getTypes();
    int start = out.size();
    var fits = new ArrayList<Fit>();
    var errors = new ArrayList<DecodingException>();
    budget.spend(types.size() / 8);
    for (int i = 0; i < types.size(); i++) {
      if (json.isNull() == (types.get(i).getType() == Schema.Type.NULL)) {
        try {
          fits.add(writeBranch(union, i, input));
        } catch (DecodingException misfit) {
          if (errors.size() < MAX_REPORTED) {
            errors.add(misfit);
          }
        }
      }
    }
    if (fits.isEmpty() && json.isObject() && json.size() == 1) {
      String name = json.fieldNames().next();
      Integer index = union.getIndexNamed(name);
      try {
        if (index != null) {
          fits.add(writeBranch(union, index, input.field(name)));
        }
      } catch (DecodingException misfit) {
        errors.addFirst(misfit);
      }
    }
    if (fits.isEmpty()) {
      throw errors.size() == 1 ? errors.getFirst() : noFit(input, errors);
    }
    Optional<String> stated = input.statedType();
    if (stated.isPresent()) {
      fits.removeIf(it -> !it.type().getFullName().equals(stated.get()));
      if (fits.isEmpty()) {
        throw input.error(
            "had the type %s, which it cannot keep; to convert it, remove it from \"types\""
                .formatted(JsonInput.abbreviate(stated.get(), MAX_REASON_CHARS)));
      }
    }
    Fit chosen = fits.size() == 1 ? fits.getFirst() : choose(fits, input);
    out.keepOnly(start, chosen.start(), chosen.end());
  }

  private Fit writeBranch(Schema union, int index, JsonInput input)
      throws IOException, DecodingException {
    Schema type = union.getTypes().get(index);
    int start = out.size();
    try {
      out.writeLong(index);
      int valueStart = out.size();
      write(type, input);
      return new Fit(type, start, valueStart, out.size());
    } catch (DecodingException misfit) {
      out.truncate(start);
      throw misfit;
    }
  }

  private DecodingException noFit(JsonInput input, List<DecodingException> errors) {
    budget.spend(200);
    return input.error(
        "fits no type of its union"
            + errors.stream()
                .limit(MAX_REPORTED)
                .map(it -> "; " + JsonInput.abbreviate(it.reason(), MAX_REASON_CHARS))
                .collect(Collectors.joining()));
  }

  /** Prefers the types of the original record, and then those that keep the value's notation. */
  private Fit choose(List<Fit> fits, JsonInput input) throws IOException, DecodingException {
    List<Fit> used = fits.stream().filter(it -> original.isOf(input, it.type())).toList();
    if (used.isEmpty()) {
      used = fits.stream().filter(it -> original.isUsed(it.type())).toList();
    }
    if (used.size() == 1) {
      return used.getFirst();
    }
    if (!used.isEmpty() || input.json().isObject()) {
      throw input.error(
          "fits several types of its union; name one, as in {\"%s\": …}"
              .formatted((used.isEmpty() ? fits : used).getFirst().type().getFullName()));
    }
    for (Fit fit : fits) {
      if (isLiteral(fit, input.json())) {
        return fit;
      }
    }
    return fits.getFirst();
  }

  /** Returns whether a scalar is neither taken for Base64 or NaN, nor shown in another notation. */
  private boolean isLiteral(Fit fit, JsonNode json) throws IOException, DecodingException {
    Schema.Type kind = fit.type().getType();
    boolean isReal = kind == Schema.Type.FLOAT || kind == Schema.Type.DOUBLE;
    if (WrittenNumber.isNegativeZero(json)) {
      return isReal; // the other types have only one zero
    }
    if (isReal || kind == Schema.Type.BYTES || kind == Schema.Type.FIXED) {
      return json.isNumber();
    }
    if (fit.type().getLogicalType() == null) {
      return true;
    }
    long heldBytes = budget.heldBytes();
    var shown = new JsonOutput(fit.end() - fit.start(), false);
    AvroReader.read(fit.type(), out.view(fit.valueStart(), fit.end()), shown);
    boolean isSame = ExactJson.isSame(ExactJson.parse(shown.finish()), json);
    budget.spend(50);
    budget.releaseTo(heldBytes);
    return isSame;
  }
}
