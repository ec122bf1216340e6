package io.lockservice.api.codec;

import io.lockservice.api.Content;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Finds the kinds of values that a random test has never drawn. It reads the types by reflection, so nobody has to remember a new request
 * or field. Each record must occur, each flag as true and as false, each constant of an enum, each nullable field as null, and each other
 * field with a value that is neither empty nor 0. Thread-safe.
 */
public final class Coverage {
    private static final String SET = "set";
    private static final ClassValue<RecordComponent[]> FIELDS = new ClassValue<>() {
        @Override
        protected RecordComponent[] computeValue(Class<?> type) {
            return type.getRecordComponents();
        }
    };

    private final Set<String> seen = ConcurrentHashMap.newKeySet();

    /** Notes a record with all records in it. */
    public void note(Object record) {
        seen.add(nameOf(record.getClass()));
        for (RecordComponent field : FIELDS.get(record.getClass())) {
            try {
                note(nameOf(field), field.getAccessor().invoke(record));
            } catch (ReflectiveOperationException e) {
                throw new LinkageError("only public records can be noted", e);
            }
        }
    }

    private void note(String field, @Nullable Object value) {
        if (value == null || value instanceof Boolean || value instanceof Enum) {
            seen.add(field + value);
        } else if (value instanceof Collection<?> all) {
            all.forEach(each -> note(field, each));
        } else if (!isEmpty(value)) {
            seen.add(field + SET);
        }
        if (value instanceof Record) {
            note(value);
        }
    }

    private static boolean isEmpty(Object value) {
        return (value instanceof Number number && number.longValue() == 0)
                || (value instanceof Map<?, ?> map && map.isEmpty())
                || value.equals("")
                || value.equals(Content.EMPTY);
    }

    /** What was never noted of these types and of the types in them, as {@code Acquire} or {@code Acquire.mode=SHARED}. */
    public SortedSet<String> missing(Class<?>... types) {
        SortedSet<String> wanted = new TreeSet<>();
        Set<Class<?>> visited = new HashSet<>();
        Arrays.stream(types).forEach(type -> want(type, wanted, visited));
        wanted.removeAll(seen);
        return wanted;
    }

    private static void want(Class<?> type, Set<String> wanted, Set<Class<?>> visited) {
        for (Class<?> each : type.isEnum() ? Set.<Class<?>>of() : SealedTypes.concreteTypesOf(type)) {
            if (!each.isRecord() || !visited.add(each)) {
                continue;
            }
            wanted.add(nameOf(each));
            for (RecordComponent field : FIELDS.get(each)) {
                Class<?> inner = elementOf(field.getGenericType());
                valuesOf(inner).forEach(value -> wanted.add(nameOf(field) + value));
                if (field.getAnnotatedType().isAnnotationPresent(Nullable.class)) {
                    wanted.add(nameOf(field) + null);
                }
                want(inner, wanted, visited);
            }
        }
    }

    private static Class<?> elementOf(Type type) {
        if (type instanceof ParameterizedType generic) {
            return elementOf(
                    generic.getRawType() == List.class ? generic.getActualTypeArguments()[0] : generic.getRawType());
        }
        return (Class<?>) type;
    }

    private static List<?> valuesOf(Class<?> type) {
        if (type.isEnum()) {
            return List.of(type.getEnumConstants());
        }
        return type == boolean.class ? List.of(true, false) : List.of(SET);
    }

    private static String nameOf(RecordComponent field) {
        return nameOf(field.getDeclaringRecord()) + "." + field.getName() + "=";
    }

    /** Without the package and the outermost class, since some simple names occur twice. */
    private static String nameOf(Class<?> type) {
        String name = type.getName().substring(type.getPackageName().length() + 1);
        return name.substring(name.indexOf('$') + 1).replace('$', '.');
    }
}
