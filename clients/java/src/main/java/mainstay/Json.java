package mainstay;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonDeserializer;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonPrimitive;
import com.google.gson.JsonSerializer;
import com.google.gson.ReflectionAccessFilter.FilterResult;
import com.google.gson.ToNumberPolicy;
import com.google.gson.stream.JsonReader;
import java.io.IOException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.format.DateTimeFormatter;
import java.time.temporal.Temporal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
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
        rejectAnonymousClasses(value);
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

    /** Gson silently writes null for them, also for a map that is initialized with double braces. */
    private static void rejectAnonymousClasses(Object value) {
        if (value != null && !(value instanceof Enum) && (value.getClass().isAnonymousClass() || value.getClass().isLocalClass())) {
            throw new IllegalArgumentException(value.getClass() + " is anonymous or local. Use a member class, or Json.object()");
        } else if (value instanceof Map) {
            ((Map<?, ?>) value).values().forEach(Json::rejectAnonymousClasses);
        } else if (value instanceof Object[]) {
            rejectAnonymousClasses(Arrays.asList((Object[]) value));
        } else if (value instanceof Collection) {
            ((Collection<?>) value).forEach(Json::rejectAnonymousClasses);
        }
    }

    private static Gson newGson() {
        GsonBuilder builder = new GsonBuilder().serializeNulls().disableHtmlEscaping().setDateFormat("yyyy-MM-dd'T'HH:mm:ss.SSSXXX")
            .setObjectToNumberStrategy(ToNumberPolicy.BIG_DECIMAL).addReflectionAccessFilter(Json::hideInternals);
        // Before Java 12, Instant.parse rejects an offset, even the +00:00 that .NET and Python write.
        addTime(builder, Instant.class, DateTimeFormatter.ISO_INSTANT,
            text -> text.endsWith("Z") ? Instant.parse(text) : OffsetDateTime.parse(text).toInstant());
        addTime(builder, LocalDate.class, DateTimeFormatter.ISO_DATE, LocalDate::parse);
        addTime(builder, LocalDateTime.class, DateTimeFormatter.ISO_DATE_TIME, LocalDateTime::parse);
        addTime(builder, OffsetDateTime.class, DateTimeFormatter.ISO_DATE_TIME, OffsetDateTime::parse);
        return builder.registerTypeAdapterFactory(new SqlTimeAdapter.Factory()).create();
    }

    /** On Java 8, Gson would store the private fields of these classes. On Java 17, it can neither write nor read them. */
    private static FilterResult hideInternals(Class<?> type) {
        boolean isOpaque = type.getName().startsWith("java.time.") || type.getName().startsWith("java.util.Optional");
        return isOpaque ? FilterResult.BLOCK_ALL : FilterResult.INDECISIVE;
    }

    private static <T extends Temporal> void addTime(GsonBuilder builder, Class<T> type, DateTimeFormatter iso, Function<String, T> read) {
        builder.registerTypeAdapter(type, (JsonSerializer<T>) (value, declared, context) -> new JsonPrimitive(iso.format(value)));
        builder.registerTypeAdapter(type, (JsonDeserializer<T>) (json, declared, context) -> read.apply(json.getAsString()));
    }
}
