using System;
using System.Collections.Generic;
using System.Linq;

namespace Mainstay
{
    /// <summary>One version of a record.</summary>
    public class Document
    {
        internal Document(Json row)
        {
            Key = (string)row["key"];
            Value = row.Find("value");
            Version = (long)row["version"];
            Revision = (long)row["revision"];
        }

        internal Document(string key, Response response)
        {
            Key = key;
            Value = response.Json;
            Version = response.Number("ETag");
            Revision = response.Number("Mainstay-Revision");
        }

        public string Key { get; }
        public Json Value { get; }

        /// <summary>The number to use in <see cref="Condition.Version"/>.</summary>
        public long Version { get; }

        /// <summary>The cluster-wide number of the commit that wrote this version.</summary>
        public long Revision { get; }
    }

    /// <summary>The result of writing one record or ledger entry.</summary>
    public sealed class Written
    {
        private Written(Json commit, Json result)
        {
            Revision = (long)commit["revision"];
            Version = (long)result["version"];
            Created = (bool)result["created"];
        }

        /// <summary>The number of the commit, or 0 if nothing had to change.</summary>
        public long Revision { get; }
        public long Version { get; }
        public bool Created { get; }

        internal static Written One(Response response) => new Written(response.Json, response.Json);

        internal static IReadOnlyList<Written> All(Response response) =>
            response.Json["results"].Items.Select(result => new Written(response.Json, result)).ToList();
    }

    /// <summary>Only a committed write has taken effect.</summary>
    public enum OutcomeState { Committed, Refused, Fenced }

    /// <summary>What became of a write or an actor call.</summary>
    public sealed class Outcome
    {
        private Outcome() { }

        public OutcomeState State { get; private set; }
        public bool IsCommitted => State == OutcomeState.Committed;

        /// <summary>In a pair of regions, the region that has ruled out the write. The other one may have applied it.</summary>
        public string OnlyInRegion { get; private set; }

        internal static Outcome Read(Response response) => new Outcome
        {
            State = (OutcomeState)Enum.Parse(typeof(OutcomeState), (string)response.Json["state"], ignoreCase: true),
            OnlyInRegion = (string)response.Json.Find("only_in_region"),
        };
    }
}
