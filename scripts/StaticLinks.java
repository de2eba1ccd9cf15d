import static java.lang.constant.ConstantDescs.CD_Object;
import static java.lang.constant.ConstantDescs.CD_boolean;
import static java.lang.constant.ConstantDescs.CD_int;

import java.io.IOException;
import java.lang.classfile.ClassBuilder;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassFile.ClassHierarchyResolverOption;
import java.lang.classfile.ClassHierarchyResolver;
import java.lang.classfile.ClassModel;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.Label;
import java.lang.classfile.MethodModel;
import java.lang.classfile.Opcode;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.DirectMethodHandleDesc;
import java.lang.constant.MethodTypeDesc;
import java.lang.invoke.MethodType;
import java.lang.reflect.AccessFlag;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.jar.JarOutputStream;

/**
 * Copies a jar, and replaces the calls that the JVM would link at run time by equivalent static
 * methods: {@code StaticLinks FROM TO}. These are the selection of a case in a switch over types,
 * and the {@code equals} and {@code hashCode} methods of records. The startup cache of JDK 25
 * cannot hold their links, each of which takes a few milliseconds. A new controller needs dozens of
 * them while its clients wait.
 */
final class StaticLinks {
  private static final int METHOD_FLAGS =
      ClassFile.ACC_PRIVATE | ClassFile.ACC_STATIC | ClassFile.ACC_SYNTHETIC;

  private record Added(String name, MethodTypeDesc type, Consumer<CodeBuilder> body) {}

  private final ClassModel model;
  private final List<Added> added = new ArrayList<>();

  private StaticLinks(ClassModel model) {
    this.model = model;
  }

  public static void main(String[] args) throws IOException {
    Path source = Path.of(args[0]);
    try (var from = new JarFile(source.toFile());
        var classes = new URLClassLoader(new URL[] {source.toUri().toURL()});
        var to = new JarOutputStream(Files.newOutputStream(Path.of(args[1])))) {
      var format =
          ClassFile.of(
              ClassHierarchyResolverOption.of(
                  ClassHierarchyResolver.ofResourceParsing(classes).cached()));
      for (JarEntry entry : from.stream().toList()) {
        byte[] bytes = from.getInputStream(entry).readAllBytes();
        var copy = new JarEntry(entry.getName());
        copy.setTimeLocal(entry.getTimeLocal());
        to.putNextEntry(copy);
        boolean isOwnClass =
            copy.getName().startsWith("io/dure/") && copy.getName().endsWith(".class");
        to.write(
            isOwnClass
                ? new StaticLinks(format.parse(bytes)).rewrite(format).orElse(bytes)
                : bytes);
        to.closeEntry();
      }
    }
  }

  /** Returns empty if the class has no such call. */
  private Optional<byte[]> rewrite(ClassFile format) {
    if (model.methods().stream().noneMatch(StaticLinks::hasReplaceableCall)) {
      return Optional.empty();
    }
    return Optional.of(
        format.transformClass(
            model,
            ClassTransform.transformingMethodBodies(StaticLinks::hasReplaceableCall, this::replace)
                .andThen(ClassTransform.endHandler(this::addMethods))));
  }

  private static boolean hasReplaceableCall(MethodModel method) {
    return method.code().stream()
        .flatMap(code -> code.elementStream())
        .anyMatch(it -> it instanceof InvokeDynamicInstruction call && bodyOf(call).isPresent());
  }

  private void replace(CodeBuilder code, CodeElement element) {
    if (element instanceof InvokeDynamicInstruction call && bodyOf(call).isPresent()) {
      var method =
          new Added(call.name() + "$" + added.size(), call.typeSymbol(), bodyOf(call).get());
      added.add(method);
      code.invokestatic(
          model.thisClass().asSymbol(),
          method.name(),
          method.type(),
          model.flags().has(AccessFlag.INTERFACE));
    } else {
      code.with(element);
    }
  }

  private void addMethods(ClassBuilder target) {
    added.forEach(it -> target.withMethodBody(it.name(), it.type(), METHOD_FLAGS, it.body()));
  }

  private static Optional<Consumer<CodeBuilder>> bodyOf(InvokeDynamicInstruction call) {
    String linker = call.bootstrapMethod().owner().displayName() + "." + call.name();
    return switch (linker) {
      case "SwitchBootstraps.typeSwitch" ->
          hasOnlyClassLabels(call) ? Optional.of(code -> selectCase(code, call)) : Optional.empty();
      case "ObjectMethods.equals" -> Optional.of(code -> compareComponents(code, call));
      case "ObjectMethods.hashCode" -> Optional.of(code -> hashComponents(code, call));
      default -> Optional.empty();
    };
  }

  private static boolean hasOnlyClassLabels(InvokeDynamicInstruction call) {
    return !call.typeSymbol().parameterType(0).isPrimitive()
        && call.bootstrapArgs().stream()
            .allMatch(it -> it instanceof ClassDesc type && !type.isPrimitive());
  }

  /**
   * Returns -1 for null, and otherwise the index of the first matching label from the second
   * argument on, or the number of labels. A case whose guard has failed restarts the search.
   */
  private static void selectCase(CodeBuilder code, InvokeDynamicInstruction call) {
    code.aload(0).ifThen(Opcode.IFNULL, then -> then.iconst_m1().ireturn());
    int index = 0;
    for (var label : call.bootstrapArgs()) {
      Label next = code.newLabel();
      code.iload(1).loadConstant(index).if_icmpgt(next);
      code.aload(0).instanceOf((ClassDesc) label).ifeq(next);
      code.loadConstant(index++).ireturn().labelBinding(next);
    }
    code.loadConstant(index).ireturn();
  }

  private static void compareComponents(CodeBuilder code, InvokeDynamicInstruction call) {
    ClassDesc record = call.typeSymbol().parameterType(0);
    Label differs = code.newLabel();
    code.aload(0).aload(1).ifThen(Opcode.IF_ACMPEQ, then -> then.iconst_1().ireturn());
    code.aload(1).instanceOf(record).ifeq(differs);
    for (DirectMethodHandleDesc field : components(call)) {
      ClassDesc type = field.invocationType().returnType();
      code.aload(0).getfield(record, field.methodName(), type);
      code.aload(1).checkcast(record).getfield(record, field.methodName(), type);
      if (type.isPrimitive()) {
        code.invokestatic(wrapperOf(type), "compare", MethodTypeDesc.of(CD_int, type, type));
        code.ifne(differs);
      } else {
        compareReferences(code, differs);
      }
    }
    code.iconst_1().ireturn().labelBinding(differs).iconst_0().ireturn();
  }

  /**
   * Consumes two references. Unlike a call of {@link Objects#equals}, this gives the JIT compiler a
   * type profile for each component.
   */
  private static void compareReferences(CodeBuilder code, Label differs) {
    Label same = code.newLabel();
    code.astore(3).astore(2).aload(2).aload(3).if_acmpeq(same);
    code.aload(2).ifnull(differs);
    code.aload(2)
        .aload(3)
        .invokevirtual(CD_Object, "equals", MethodTypeDesc.of(CD_boolean, CD_Object));
    code.ifeq(differs).labelBinding(same);
  }

  /** Computes the same value as the JDK, so that hash tables have the same order as in tests. */
  private static void hashComponents(CodeBuilder code, InvokeDynamicInstruction call) {
    code.iconst_0();
    for (DirectMethodHandleDesc field : components(call)) {
      ClassDesc type = field.invocationType().returnType();
      code.bipush(31).imul().aload(0).getfield(field.owner(), field.methodName(), type);
      if (type.isPrimitive()) {
        code.invokestatic(wrapperOf(type), "hashCode", MethodTypeDesc.of(CD_int, type));
      } else {
        code.dup()
            .ifThenElse(
                Opcode.IFNULL,
                absent -> absent.pop().iconst_0(),
                present -> present.invokevirtual(CD_Object, "hashCode", MethodTypeDesc.of(CD_int)));
      }
      code.iadd();
    }
    code.ireturn();
  }

  /** The arguments are the record, the names of its components, and a getter for each. */
  private static List<DirectMethodHandleDesc> components(InvokeDynamicInstruction call) {
    return call.bootstrapArgs().stream().skip(2).map(DirectMethodHandleDesc.class::cast).toList();
  }

  private static ClassDesc wrapperOf(ClassDesc primitive) {
    Class<?> type = Objects.requireNonNull(Class.forPrimitiveName(primitive.displayName()));
    return MethodType.methodType(type).wrap().returnType().describeConstable().orElseThrow();
  }
}
