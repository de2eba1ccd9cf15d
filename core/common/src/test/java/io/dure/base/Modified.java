package io.dure.base;

import io.dure.config.Setting;
import java.io.Serializable;
import java.lang.invoke.SerializedLambda;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/** A copy of a settings record in which a test replaces components or overrides keys. */
public record Modified<R extends Record>(R get) {
  /** A method reference to the accessor of a component. */
  public interface Component<R, V> extends Function<R, V>, Serializable {}

  public static <R extends Record> Modified<R> of(R original) {
    return new Modified<>(original);
  }

  public <V> Modified<R> with(Component<R, V> component, V value) {
    String name = name(component);
    return replace(it -> it.getName().equals(name), _ -> value);
  }

  /** Overrides a key in the record's {@link Setting.Values}. */
  public <T> Modified<R> with(Setting<T> key, T value) {
    return replace(
        it -> it.getType() == Setting.Values.class,
        others ->
            new Setting.Values() {
              @Override
              @SuppressWarnings("unchecked") // the value has the type of its key
              public <V> V get(Setting<V> setting) {
                return setting.key().equals(key.key())
                    ? (V) value
                    : ((Setting.Values) others).get(setting);
              }
            });
  }

  /** Adds an entry to a component that is a map. */
  public <K, V> Modified<R> with(Component<R, Map<K, V>> component, K key, V value) {
    Map<K, V> entries = new HashMap<>(component.apply(get));
    entries.put(key, value);
    return with(component, entries);
  }

  @SuppressWarnings("unchecked") // the copy has the class of the original
  private Modified<R> replace(Predicate<RecordComponent> which, UnaryOperator<Object> change) {
    RecordComponent[] components = get.getClass().getRecordComponents();
    var types = new Class<?>[components.length];
    var values = new Object[components.length];
    boolean found = false;
    try {
      for (int i = 0; i < components.length; i++) {
        types[i] = components[i].getType();
        values[i] = components[i].getAccessor().invoke(get);
        if (which.test(components[i])) {
          values[i] = change.apply(values[i]);
          found = true;
        }
      }
      Check.that(found, "%s has no such component", get.getClass());
      return of((R) get.getClass().getConstructor(types).newInstance(values));
    } catch (ReflectiveOperationException e) {
      throw new IllegalArgumentException("cannot copy " + get, e);
    }
  }

  private static String name(Component<?, ?> component) {
    try {
      Method serialized = component.getClass().getDeclaredMethod("writeReplace");
      serialized.setAccessible(true);
      return ((SerializedLambda) serialized.invoke(component)).getImplMethodName();
    } catch (ReflectiveOperationException e) {
      throw new IllegalArgumentException("not a method reference", e);
    }
  }
}
