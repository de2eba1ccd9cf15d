package io.dure.bench;

import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassHierarchyResolver;
import java.lang.classfile.ClassModel;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeTransform;
import java.lang.classfile.MethodModel;
import java.lang.classfile.instruction.ReturnInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.lang.constant.MethodTypeDesc;
import java.lang.instrument.ClassFileTransformer;
import java.lang.instrument.Instrumentation;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.security.ProtectionDomain;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * A Java agent that makes a running broker call {@link LoopEvents}, so the product needs no probes.
 */
public final class LoopAgent implements ClassFileTransformer {
  private static final String LOOP = "io.dure.runtime.loop.EventLoop";
  private static final String FILE = "io.dure.runtime.storage.OpenFile";
  private static final String DISK = "io.dure.runtime.storage.FileDisk";
  private static final ClassDesc PATH = ClassDesc.of(Path.class.getName());
  private static final ClassDesc CHANNEL = ClassDesc.of(FileChannel.class.getName());

  /** The code to run at the start of a method, and before it returns. */
  private record Hook(
      String owner, String signature, Consumer<CodeBuilder> before, Consumer<CodeBuilder> after)
      implements CodeTransform {
    Hook(String owner, String signature, Consumer<CodeBuilder> before) {
      this(owner, signature, before, _ -> {});
    }

    boolean matches(MethodModel method) {
      return (method.methodName().stringValue() + method.methodType().stringValue())
          .startsWith(signature);
    }

    @Override
    public void atStart(CodeBuilder code) {
      before.accept(code);
    }

    @Override
    public void accept(CodeBuilder code, CodeElement element) {
      if (element instanceof ReturnInstruction) {
        after.accept(code);
      }
      code.with(element);
    }
  }

  private static final List<Hook> HOOKS =
      List.of(
          new Hook(LOOP, "turn()", code -> call(code, "onTurn")),
          new Hook(
              FILE,
              "read(",
              code -> call(path(code), "beforeRead", PATH),
              code -> call(path(code), "afterRead", PATH)),
          new Hook(
              FILE,
              "resize(",
              code -> call(path(code).lload(1), "onResize", PATH, ConstantDescs.CD_long)),
          new Hook(
              FILE,
              "close(",
              code ->
                  call(
                      path(code).aload(0).getfield(ClassDesc.of(FILE), "channel", CHANNEL),
                      "onClose",
                      PATH,
                      CHANNEL)),
          new Hook(
              DISK, "delete(Ljava/nio/file/Path;", code -> call(code.aload(1), "onUnlink", PATH)),
          new Hook(
              DISK,
              "rename(",
              code ->
                  call(
                      code.aload(0)
                          .aload(2)
                          .invokevirtual(
                              ClassDesc.of(DISK),
                              "resolve",
                              MethodTypeDesc.of(PATH, ConstantDescs.CD_String)),
                      "onUnlink",
                      PATH)));

  private final List<Hook> missing = new ArrayList<>(HOOKS);

  private LoopAgent() {}

  /** Fails if a method has been renamed, which would otherwise look like a perfect result. */
  public static void agentmain(String eventFile, Instrumentation jvm) throws Exception {
    LoopEvents.start(Path.of(eventFile));
    var agent = new LoopAgent();
    jvm.addTransformer(agent, true);
    jvm.retransformClasses(Class.forName(LOOP), Class.forName(FILE), Class.forName(DISK));
    jvm.removeTransformer(agent);
    if (!agent.missing.isEmpty()) {
      throw new IllegalStateException("cannot instrument " + agent.missing);
    }
  }

  @Override
  public byte[] transform(
      ClassLoader loader, String name, Class<?> loaded, ProtectionDomain domain, byte[] original) {
    byte[] bytes = original;
    for (Hook hook : HOOKS) {
      if (loaded != null && hook.owner().equals(loaded.getName())) {
        ClassFile files =
            ClassFile.of(
                ClassFile.ClassHierarchyResolverOption.of(
                    ClassHierarchyResolver.ofClassLoading(loader)));
        ClassModel model = files.parse(bytes);
        bytes =
            files.transformClass(
                model, ClassTransform.transformingMethodBodies(hook::matches, hook));
        if (model.methods().stream().anyMatch(hook::matches)) {
          missing.remove(hook);
        }
      }
    }
    return bytes;
  }

  private static CodeBuilder path(CodeBuilder code) {
    return code.aload(0).getfield(ClassDesc.of(FILE), "path", PATH);
  }

  private static void call(CodeBuilder code, String method, ClassDesc... parameters) {
    code.invokestatic(
        ClassDesc.of(LoopEvents.class.getName()),
        method,
        MethodTypeDesc.of(ConstantDescs.CD_void, parameters));
  }
}
