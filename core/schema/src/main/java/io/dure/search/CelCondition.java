package io.dure.search;

import dev.cel.common.CelAbstractSyntaxTree;
import dev.cel.common.CelErrorCode;
import dev.cel.common.CelOptions;
import dev.cel.common.CelValidationException;
import dev.cel.common.ast.CelConstant;
import dev.cel.common.ast.CelExpr;
import dev.cel.common.ast.CelExpr.CelCall;
import dev.cel.common.ast.CelExpr.CelSelect;
import dev.cel.common.types.MapType;
import dev.cel.common.types.SimpleType;
import dev.cel.compiler.CelCompiler;
import dev.cel.compiler.CelCompilerFactory;
import dev.cel.parser.CelStandardMacro;
import dev.cel.runtime.CelEvaluationException;
import dev.cel.runtime.CelFunctionBinding;
import dev.cel.runtime.CelFunctionOverload;
import dev.cel.runtime.CelRuntime;
import dev.cel.runtime.CelRuntimeFactory;
import dev.cel.runtime.CelStandardFunctions;
import dev.cel.runtime.CelStandardFunctions.StandardFunction;
import dev.cel.runtime.CelUnknownSet;
import dev.cel.runtime.standard.AddOperator.AddOverload;
import io.dure.schema.budget.WorkBudget;
import io.dure.search.CelVariables.Use;
import io.dure.search.Verdict.Decided;
import io.dure.search.Verdict.Reason;
import io.dure.text.LinearPattern;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * A condition in the Common Expression Language (CEL) on the variables of {@link CelVariables}.
 *
 * <p>CEL has no recursion, but loops can still double a value in each step. The expression
 * therefore cannot build values: it cannot concatenate, and its lists contain only constants. Every
 * other operation is paid from the record's {@link WorkLimit} before it runs. Thread-safe.
 */
public final class CelCondition {
  private static final int MAX_CHARS = 1_000;
  private static final int MAX_DEPTH = 32;
  private static final int MAX_ITERATIONS = 1_000;
  private static final int OPERATION_STEPS = 50;
  private static final int STEPS_PER_BUDGET_STEP = 32;
  private static final int MAX_DETAIL_CHARS = 200;

  private static final CelOptions OPTIONS =
      CelOptions.current()
          .maxExpressionCodePointSize(MAX_CHARS)
          .maxParseRecursionDepth(MAX_DEPTH)
          .comprehensionMaxIterations(MAX_ITERATIONS)
          .enableHeterogeneousNumericComparisons(true)
          .build();

  private static final CelCompiler COMPILER =
      CelCompilerFactory.standardCelCompilerBuilder()
          .setOptions(OPTIONS)
          .setStandardMacros(
              CelStandardMacro.HAS,
              CelStandardMacro.ALL,
              CelStandardMacro.EXISTS,
              CelStandardMacro.EXISTS_ONE)
          .addVar("key", SimpleType.DYN)
          .addVar("value", SimpleType.DYN)
          .addVar("headers", MapType.create(SimpleType.STRING, SimpleType.DYN))
          .addVar("partition", SimpleType.INT)
          .addVar("offset", SimpleType.INT)
          .addVar("timestamp", SimpleType.INT)
          .setResultType(SimpleType.BOOL)
          .build();

  private static final Set<Object> CONCATENATIONS =
      Set.of(AddOverload.ADD_STRING, AddOverload.ADD_BYTES, AddOverload.ADD_LIST);

  private static final Pattern MIXED_ARITHMETIC =
      Pattern.compile("No matching overload for function '_[-+*/]_'");

  /** Most conditions share this runtime, which is much larger than their programs. */
  private static final CelRuntime WITHOUT_PATTERNS = runtime(Map.of());

  private final Map<String, LinearPattern> patterns = new HashMap<>();

  /** The steps per character for the texts that are searched, by the ID of their expression. */
  private final Map<Long, Long> stepsPerChar = new HashMap<>();

  private final Map<String, Use> uses = new HashMap<>();
  private final Set<List<String>> paths = new LinkedHashSet<>();
  private final Set<List<String>> testedPaths = new HashSet<>();
  private final CelRuntime.Program program;

  /**
   * @throws IllegalArgumentException with a message for the user if the expression is not accepted
   */
  public CelCondition(String expression) {
    try {
      CelAbstractSyntaxTree tree = COMPILER.parse(expression).getAst();
      // Before the check, because types can double in each step as values can.
      inspect(tree.getExpr());
      program =
          (patterns.isEmpty() ? WITHOUT_PATTERNS : runtime(patterns))
              .createProgram(COMPILER.check(tree).getAst());
    } catch (CelValidationException e) {
      var issue = e.getErrors().getFirst();
      throw invalid(
          "%s at character %d"
              .formatted(
                  issue.getMessage(), Math.max(0, issue.getSourceLocation().getColumn()) + 1));
    } catch (CelEvaluationException e) {
      throw invalid(String.valueOf(e.getMessage()));
    }
  }

  private static IllegalArgumentException invalid(String reason) {
    return new IllegalArgumentException(
        "the expression is not valid: %s. Use CEL, such as value.id > 4 || key == 'a', with the variables key, value, headers, partition, offset and timestamp"
            .formatted(reason));
  }

  @SuppressWarnings("Immutable") // the patterns do not change after the constructor
  private static CelRuntime runtime(Map<String, LinearPattern> patterns) {
    CelFunctionOverload.Binary<String, String> occurs =
        (text, regex) -> Objects.requireNonNull(patterns.get(regex)).occursIn(text);
    return CelRuntimeFactory.plannerRuntimeBuilder()
        .setOptions(OPTIONS)
        .setStandardFunctions(
            CelStandardFunctions.newBuilder()
                .filterFunctions((function, overload) ->
                    function != StandardFunction.MATCHES && !CONCATENATIONS.contains(overload))
                .build())
        // The standard function would compile the pattern for each record.
        .addFunctionBindings(
            CelFunctionBinding.from("matches", String.class, String.class, occurs),
            CelFunctionBinding.from("matches_string", String.class, String.class, occurs))
        .build();
  }

  /** Returns each variable and chain of members that the expression names, with its prefixes. */
  public Set<List<String>> paths() {
    return Collections.unmodifiableSet(paths);
  }

  /** Returns whether {@code has} tests one of the {@link #paths}, or a part of it. */
  public boolean tests(List<String> path) {
    return IntStream.rangeClosed(1, path.size())
        .anyMatch(length -> testedPaths.contains(path.subList(0, length)));
  }

  /** Returns an estimate of the memory that the condition keeps. */
  public long heapBytes() {
    return 20_000
        + (patterns.isEmpty() ? 0 : 200_000)
        + patterns.values().stream().mapToLong(LinearPattern::sizeBytes).sum();
  }

  /** Returns the names from a variable to this member, or none if it begins with something else. */
  private List<String> notePath(CelExpr node) {
    List<String> path = new ArrayList<>();
    if (node.getKind() == CelExpr.ExprKind.Kind.IDENT) {
      path.add(node.ident().name());
    } else if (node.getKind() == CelExpr.ExprKind.Kind.SELECT) {
      path.addAll(notePath(node.select().operand()));
      if (!path.isEmpty()) {
        path.add(node.select().field());
        if (node.select().testOnly()) {
          testedPaths.add(path);
        }
      }
    }
    if (!path.isEmpty()) {
      paths.add(path);
    }
    return path;
  }

  private void inspect(CelExpr node) {
    var _ = notePath(node);
    switch (node.getKind()) {
      case SELECT -> inspect(node.select(), Use.OPERAND);
      case CALL -> inspect(node.call());
      case COMPREHENSION -> {
        inspect(node.comprehension().iterRange());
        inspect(node.comprehension().loopStep());
      }
      case LIST -> {
        if (!node.list().elements().stream().allMatch(CelCondition::isConstant)) {
          throw invalid("a list can contain only constants");
        }
      }
      case MAP, STRUCT -> throw invalid("it cannot create an object; compare the fields");
      case CONSTANT, IDENT, NOT_SET -> {}
    }
  }

  private void inspect(CelSelect select, Use given) {
    Use use = select.testOnly() ? Use.OTHER : given;
    uses.merge(select.field(), use, (first, second) -> first == second ? first : Use.OTHER);
    if (select.operand().getKind() == CelExpr.ExprKind.Kind.SELECT) {
      inspect(select.operand().select(), use == Use.OTHER ? use : Use.PARENT);
    } else {
      inspect(select.operand());
    }
  }

  private void inspect(CelCall call) {
    List<CelExpr> operands = new ArrayList<>(call.args());
    call.target().ifPresent(operands::addFirst);
    operands.forEach(this::inspect);
    if (operands.isEmpty()) {
      return;
    }
    CelExpr last = operands.getLast();
    boolean isText = isConstant(last) && last.constant().getKind() == CelConstant.Kind.STRING_VALUE;
    if (call.function().equals("matches")) {
      if (!isText) {
        throw invalid("the pattern of matches must be a constant");
      }
      LinearPattern pattern =
          patterns.computeIfAbsent(last.constant().stringValue(), RecordFilter::pattern);
      stepsPerChar.put(operands.getFirst().id(), pattern.steps());
    } else if (call.function().equals("contains")) {
      long length = isText ? last.constant().stringValue().length() : MAX_CHARS;
      stepsPerChar.put(operands.getFirst().id(), 1 + length / 2);
    }
  }

  private static boolean isConstant(CelExpr node) {
    return node.getKind() == CelExpr.ExprKind.Kind.CONSTANT;
  }

  /** Like {@link #matches}, with the reason why a record could not be examined. */
  public Verdict examine(SearchedRecord record) {
    try {
      return matches(record, new FieldPresence()) ? Decided.MATCH : Decided.NO_MATCH;
    } catch (UnexaminedException e) {
      return e.verdict;
    } finally {
      long steps = record.key().work().spent() + record.value().work().spent();
      WorkBudget.current().spend(steps / STEPS_PER_BUDGET_STEP);
    }
  }

  /** A record that lacks a field that the expression needs does not match. */
  boolean matches(SearchedRecord record, FieldPresence presence) {
    WorkLimit work = record.value().work();
    var variables = new CelVariables(record, presence, uses);
    try {
      Object result =
          program.trace(
              variables,
              (node, value) -> {
                long chars = value instanceof String text ? text.length() : 0;
                work.spend(OPERATION_STEPS + chars * stepsPerChar.getOrDefault(node.id(), 1L));
              });
      if (result instanceof Boolean matches) {
        return matches;
      } else if (result instanceof CelUnknownSet) {
        return false;
      }
      throw new UnexaminedException(Reason.NOT_COMPARABLE, "the result is not true or false");
    } catch (CelEvaluationException e) {
      for (Throwable cause = e; cause != null; cause = cause.getCause()) {
        if (cause instanceof UnexaminedException unexamined) {
          throw unexamined;
        }
      }
      if (e.getErrorCode() == CelErrorCode.ITERATION_BUDGET_EXCEEDED) {
        throw new UnexaminedException(Reason.TOO_COSTLY, "over " + MAX_ITERATIONS + " iterations");
      }
      String message = String.valueOf(e.getMessage());
      // The library has one error code for a missing member and for a value without members.
      boolean isMissing =
          message.contains("Field selections")
              ? variables.hasReturnedNull
              : e.getErrorCode() == CelErrorCode.ATTRIBUTE_NOT_FOUND
                  || e.getErrorCode() == CelErrorCode.INDEX_OUT_OF_BOUNDS;
      if (isMissing) {
        return false;
      }
      if (message.contains("Field selections") && variables.hasReturnedText) {
        throw new UnexaminedException(Reason.NOT_JSON, "");
      }
      int from = message.indexOf(": ") + 1;
      int to = (message + ". ").indexOf(". ", from);
      String detail = message.substring(from, Math.min(to, MAX_DETAIL_CHARS)).strip();
      if (MIXED_ARITHMETIC.matcher(detail).matches()) {
        detail += "; arithmetic needs numbers of one type, as in double(value.total)*2.0";
      }
      throw new UnexaminedException(Reason.NOT_COMPARABLE, detail);
    }
  }
}
