package mainstay;

import com.google.gson.Gson;
import com.google.gson.JsonElement;
import com.google.gson.JsonParseException;
import com.google.gson.JsonPrimitive;
import com.google.gson.TypeAdapter;
import com.google.gson.TypeAdapterFactory;
import com.google.gson.reflect.TypeToken;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonWriter;
import java.io.IOException;
import java.sql.Time;
import java.sql.Timestamp;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.temporal.ChronoField;
import java.util.Date;
import java.util.function.Function;

/** Times, flags and enums. Gson would use the locale and the time zone, and read unknown words as false or null. */
final class Scalars implements TypeAdapterFactory {
    /** An index compares text, so all moments need the same zone and length. */
    private static final DateTimeFormatter UTC = new DateTimeFormatterBuilder().appendInstant(9).toFormatter();

    @Override
    @SuppressWarnings("unchecked")
    public <T> TypeAdapter<T> create(Gson gson, TypeToken<T> type) {
        if (!type.getRawType().isEnum()) {
            return (TypeAdapter<T>) named(type.getRawType().getName());
        }
        TypeAdapter<T> lenient = gson.getDelegateAdapter(this, type);
        return adapter(json -> known(lenient.fromJsonTree(json), json, type), lenient::toJsonTree);
    }

    /** Compares class names, so that the client also runs without the module java.sql. */
    private static TypeAdapter<?> named(String name) {
        switch (name) {
            case "boolean":
            case "java.lang.Boolean":
                return Scalars.<Boolean>adapter(Scalars::flag, JsonPrimitive::new);
            case "java.time.Instant": return text(Scalars::instant, UTC::format);
            case "java.time.OffsetDateTime": return Scalars.<OffsetDateTime>text(OffsetDateTime::parse, UTC::format);
            case "java.time.LocalDate": return Scalars.<LocalDate>text(LocalDate::parse, LocalDate::toString);
            case "java.time.LocalDateTime": return text(Scalars::localTime, DateTimeFormatter.ISO_DATE_TIME::format);
            case "java.util.Date": return Scalars.<Date>text(Scalars::date, date -> UTC.format(date.toInstant()));
            default: return name.startsWith("java.sql.") ? Sql.named(name) : null;
        }
    }

    /** Before Java 12, Instant.parse rejects an offset, even the +00:00 that Python writes. */
    private static Instant instant(String text) {
        return text.endsWith("Z") ? Instant.parse(text) : OffsetDateTime.parse(text).toInstant();
    }

    /** A Date field may have held a java.sql.Date, which is stored as a day. */
    private static Date date(String text) {
        return Date.from(text.contains("T") ? instant(text) : LocalDate.parse(text).atStartOfDay(ZoneId.systemDefault()).toInstant());
    }

    /** The .NET client writes midnight as a date. */
    private static LocalDateTime localTime(String text) { return LocalDateTime.parse(text.contains("T") ? text : text + "T00:00"); }

    private static Boolean flag(JsonElement json) {
        return known(json.getAsString().matches("(?i)true|false") ? Boolean.valueOf(json.getAsString()) : null, json, "boolean");
    }

    private static <T> T known(T value, JsonElement json, Object type) {
        if (value == null) {
            throw new JsonParseException(json + " is not a value of the type " + type);
        }
        return value;
    }

    private static <T> TypeAdapter<T> text(Function<String, T> read, Function<T, String> write) {
        return adapter(json -> read.apply(json.getAsString()), value -> new JsonPrimitive(write.apply(value)));
    }

    private static <T> TypeAdapter<T> adapter(Function<JsonElement, T> read, Function<T, JsonElement> write) {
        TypeAdapter<JsonElement> elements = Json.GSON.getAdapter(JsonElement.class);
        return new TypeAdapter<T>() {
            @Override
            public void write(JsonWriter writer, T value) throws IOException { elements.write(writer, write.apply(value)); }

            @Override
            public T read(JsonReader reader) throws IOException { return read.apply(elements.read(reader)); }
        }.nullSafe();
    }

    private static final class Sql {
        static TypeAdapter<?> named(String name) {
            switch (name) {
                case "java.sql.Date":
                    return Scalars.<java.sql.Date>text(day -> java.sql.Date.valueOf(LocalDate.parse(day)), Object::toString);
                case "java.sql.Time": return text(Sql::time, Sql::timeText);
                case "java.sql.Timestamp":
                    return Scalars.<Timestamp>text(given -> Timestamp.from(instant(given)), time -> UTC.format(time.toInstant()));
                default: return null;
            }
        }

        private static Time time(String text) {
            LocalTime time = LocalTime.parse(text);
            return new Time(Time.valueOf(time).getTime() + time.get(ChronoField.MILLI_OF_SECOND));
        }

        private static String timeText(Time value) {
            LocalTime time = value.toLocalTime().with(ChronoField.MILLI_OF_SECOND, Math.floorMod(value.getTime(), 1000L));
            return DateTimeFormatter.ISO_LOCAL_TIME.format(time);
        }
    }
}
