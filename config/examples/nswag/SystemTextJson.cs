// Makes a client from NSwag's System.Text.Json mode omit unset fields, and spell enums as the API does. It needs .NET 8.
// See docs/api.md.
#nullable disable
using System;
using System.Reflection;
using System.Runtime.Serialization;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Plant;

public partial class Client
{
    static partial void UpdateJsonSerializerSettings(JsonSerializerOptions settings) =>
        settings.TypeInfoResolver = new DefaultJsonTypeInfoResolver { Modifiers = { FollowApi } };

    static void FollowApi(JsonTypeInfo type)
    {
        foreach (var field in type.Properties)
        {
            // In these two fields, null is a value.
            if (field.Name is not ("value" or "equals")) field.ShouldSerialize = (_, value) => value != null;
            var plain = Nullable.GetUnderlyingType(field.PropertyType) ?? field.PropertyType;
            if (plain.IsEnum)
                field.CustomConverter = (JsonConverter)Activator.CreateInstance(typeof(Names<>).MakeGenericType(field.PropertyType));
        }
    }

    // T is an enum or a nullable enum.
    sealed class Names<T> : JsonConverter<T>
    {
        static readonly Type Plain = Nullable.GetUnderlyingType(typeof(T)) ?? typeof(T);

        static string NameOf(object value) => Plain.GetField(value.ToString()).GetCustomAttribute<EnumMemberAttribute>().Value;

        public override void Write(Utf8JsonWriter writer, T value, JsonSerializerOptions options) => writer.WriteStringValue(NameOf(value));

        public override T Read(ref Utf8JsonReader reader, Type type, JsonSerializerOptions options)
        {
            foreach (var value in Enum.GetValues(Plain))
                if (reader.ValueTextEquals(NameOf(value))) return (T)value;
            throw new JsonException($"{Plain.Name} has no value '{reader.GetString()}'. Generate the client again.");
        }
    }
}
