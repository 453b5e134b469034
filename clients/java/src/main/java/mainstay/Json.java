package mainstay;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonPrimitive;
import com.google.gson.ReflectionAccessFilter.FilterResult;
import com.google.gson.ToNumberPolicy;
import com.google.gson.stream.JsonReader;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Calendar;
import java.util.Collection;
import java.util.Collections;
import java.util.Date;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/** Creates JSON values. Numbers keep all their digits. */
public final class Json {
    static final Gson GSON = newGson();

    private Json() { }

    /** Makes an object from alternating names and values. It keeps their order, so a repeated write has the same bytes. */
    public static Map<String, Object> object(Object... namesAndValues) {
        if (namesAndValues.length % 2 != 0) {
            throw new IllegalArgumentException("the last name has no value");
        }
        Map<String, Object> fields = new LinkedHashMap<>();
        for (int i = 0; i < namesAndValues.length; i += 2) {
            fields.put((String) namesAndValues[i], namesAndValues[i + 1]);
        }
        return fields;
    }

    /** Parses JSON text, such as the output of your own serializer. Throws IllegalArgumentException if it is invalid. */
    public static JsonElement parse(String text) {
        try (JsonReader reader = LongNumberReader.of(text)) { // Gson's JsonParser would accept malformed text.
            JsonElement value = GSON.getAdapter(JsonElement.class).read(reader);
            reader.peek(); // This fails if more text follows.
            return value;
        } catch (IOException error) {
            throw new IllegalArgumentException("the text is not valid JSON", error);
        }
    }

    static String text(Object value) {
        rejectLosses(value, Collections.newSetFromMap(new IdentityHashMap<>()));
        try {
            return GSON.toJson(value);
        } catch (JsonParseException error) {
            throw new IllegalArgumentException("the value cannot be encoded as JSON: " + error.getMessage(), error);
        }
    }

    static String string(JsonObject object, String name, String fallback) {
        return object.get(name) instanceof JsonPrimitive ? object.get(name).getAsString() : fallback;
    }

    static JsonElement copy(Object value) { return parse(text(value)); }

    static <T> List<T> list(JsonElement array, Function<JsonObject, T> reader) {
        List<T> items = new ArrayList<>();
        array.getAsJsonArray().forEach(item -> items.add(reader.apply(item.getAsJsonObject())));
        return items;
    }

    /** Gson silently writes null for anonymous classes, also for a map that is initialized with double braces. */
    private static void rejectLosses(Object value, Set<Object> seen) {
        if (value == null || value instanceof Enum || value instanceof JsonElement || value instanceof String || !seen.add(value)) {
            return;
        }
        if (value.getClass().isAnonymousClass() || value.getClass().isLocalClass()) {
            throw new IllegalArgumentException(value.getClass() + " is anonymous or local. Use a member class, or Json.object()");
        }
        if (value instanceof Calendar) {
            throw new IllegalArgumentException("a Calendar would lose its zone. Pass its toInstant()");
        }
        if (extendsContainer(value) && !fieldsOf(value).isEmpty()) {
            throw new IllegalArgumentException(value.getClass() + " would lose its own fields. Put the list or map into a field");
        }
        if (value instanceof Map) {
            ((Map<?, ?>) value).keySet().forEach(Json::rejectLossyKey);
        }
        partsOf(value).forEach(part -> rejectLosses(part, seen));
    }

    /** Gson writes a key with toString(). Of the classes of Date, only JDBC's day and time give ISO 8601 text there. */
    private static void rejectLossyKey(Object key) {
        if (key == null || key instanceof String) {
            return;
        }
        String type = key.getClass().getName();
        if (key instanceof Calendar || (key instanceof Date && !type.matches("java.sql.(Date|Time)"))) {
            throw new IllegalArgumentException("a " + type + " would lose its zone as a map key. Use its toInstant()");
        }
        if (key.toString().equals(type + "@" + Integer.toHexString(key.hashCode()))) {
            throw new IllegalArgumentException("a " + type + " would lose its content as a map key. Use a string");
        }
    }

    private static Collection<?> partsOf(Object value) {
        if (value instanceof Map) {
            return ((Map<?, ?>) value).values();
        } else if (value instanceof Object[]) {
            return Arrays.asList((Object[]) value);
        } else if (value instanceof Collection) {
            return (Collection<?>) value;
        }
        return fieldsOf(value);
    }

    /** In contrast, the fields of a class that extends an abstract container hold its items. */
    private static boolean extendsContainer(Object value) {
        Class<?> base = value.getClass();
        while (!base.getName().startsWith("java.")) {
            base = base.getSuperclass();
        }
        return (Collection.class.isAssignableFrom(base) || Map.class.isAssignableFrom(base)) && !Modifier.isAbstract(base.getModifiers());
    }

    private static List<Object> fieldsOf(Object value) {
        List<Object> parts = new ArrayList<>();
        for (Class<?> type = value.getClass(); !type.getName().startsWith("java."); type = type.getSuperclass()) {
            for (Field field : type.getDeclaredFields()) {
                if (!field.isSynthetic() && (field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == 0) {
                    parts.add(valueOf(field, value));
                }
            }
        }
        return parts;
    }

    private static Object valueOf(Field field, Object owner) {
        try {
            field.setAccessible(true);
            return field.get(owner);
        } catch (IllegalAccessException | RuntimeException closed) {
            return null; // A module may open its classes only to Gson.
        }
    }

    private static Gson newGson() {
        return new GsonBuilder().serializeNulls().disableHtmlEscaping().setObjectToNumberStrategy(ToNumberPolicy.BIG_DECIMAL)
            .addReflectionAccessFilter(Json::hideInternals).registerTypeAdapterFactory(new Scalars())
            .registerTypeAdapterFactory(new Subclasses()).create();
    }

    /** On Java 8, Gson would store the private fields of these classes. On Java 17, it can neither write nor read them. */
    private static FilterResult hideInternals(Class<?> type) {
        boolean isOpaque = type.getName().startsWith("java.time.") || type.getName().startsWith("java.util.Optional");
        return isOpaque ? FilterResult.BLOCK_ALL : FilterResult.INDECISIVE;
    }
}
