using System.Xml.Linq;
using static Quorate.Model.Editing.ElementMatching;

namespace Quorate.Model.Editing;

/// <summary>Undoes one earlier change in the text of a <c>cluster.conf</c>, and keeps those that followed it.</summary>
/// <remarks>Elements are matched by their type and name, so two changes conflict only in the same attribute or element.</remarks>
internal static class ChangeReversal
{
    /// <param name="text">The active configuration.</param>
    /// <param name="before">The version that the change replaced.</param>
    /// <param name="after">The version that it produced.</param>
    public static EditResult Undo(string text, string before, string after) =>
        EditResult.Of(text, root => Undo(root, Parse(before), Parse(after)));

    /// <summary>Returns the conflict, or null. It names no value, which may be a password.</summary>
    private static string? Undo(XElement present, XElement before, XElement after)
    {
        foreach (XName name in before.Attributes().Concat(after.Attributes()).Select(attribute => attribute.Name).Distinct())
        {
            (string? old, string? changed, string? now) =
                (before.Attribute(name)?.Value, after.Attribute(name)?.Value, present.Attribute(name)?.Value);
            if (old != changed && now != old)
            {
                if (now != changed)
                {
                    return $"a later version has changed {name} of {Describe(present)} again";
                }

                present.SetAttributeValue(name, old);
            }
        }

        return UndoChildren(present, ChildrenOf(before), ChildrenOf(after));
    }

    private static string? UndoChildren(
        XElement present, OrderedDictionary<string, XElement> before, OrderedDictionary<string, XElement> after)
    {
        OrderedDictionary<string, XElement> now = ChildrenOf(present);
        foreach (string key in before.Keys.Union(after.Keys))
        {
            (XElement? old, XElement? changed, XElement? child) =
                (before.GetValueOrDefault(key), after.GetValueOrDefault(key), now.GetValueOrDefault(key));
            string? conflict = (old, changed, child) switch
            {
                _ when AreEqual(old, changed) || AreEqual(old, child) => null,
                ({ } restored, null, null) => Insert(now, key, Copy(restored), before),
                (null, _, _) when AreEqual(changed, child) => Remove(now, key),
                (_, { } lost, null) => $"a later version has removed {Describe(lost)}",

                // A section that the change added or removed may have received other children since.
                (_, _, { } kept) when (old is not null && changed is not null) || IdentityOf(kept) is null =>
                    Undo(kept, old ?? new(kept.Name), changed ?? new(kept.Name)),
                _ => $"a later version has {(changed is null ? "added" : "changed")} {Describe(child ?? present)}",
            };
            if (conflict is not null)
            {
                return conflict;
            }
        }

        return Reorder(present, now, [.. before.Keys.Where(after.ContainsKey)], [.. after.Keys.Where(before.ContainsKey)])
            ?? Write(present, now);
    }

    private static string? Remove(OrderedDictionary<string, XElement> children, string key)
    {
        children.Remove(key);
        return null;
    }

    /// <summary>The element goes behind the nearest of its former predecessors.</summary>
    private static string? Insert(
        OrderedDictionary<string, XElement> children, string key, XElement element, OrderedDictionary<string, XElement> before)
    {
        children.Insert(
            before.Keys.TakeWhile(other => other != key).Select(children.IndexOf).LastOrDefault(index => index >= 0, -1) + 1, key, element);
        return null;
    }

    private static string? Reorder(XElement present, OrderedDictionary<string, XElement> children, string[] before, string[] after)
    {
        string[] order = [.. children.Keys.Where(before.Contains)];
        if (IsUnordered(present) || before.SequenceEqual(after)
            || order.SequenceEqual(before.Where(children.ContainsKey)))
        {
            return null;
        }

        if (!order.SequenceEqual(after.Where(children.ContainsKey)))
        {
            return $"a later version has changed the order within {Describe(present)} again";
        }

        Queue<string> former = new(before.Where(children.ContainsKey));
        (string Key, XElement Element)[] sorted =
            [.. children.Keys.Select(key => before.Contains(key) ? former.Dequeue() : key).Select(key => (key, children[key]))];
        children.Clear();
        Array.ForEach(sorted, child => children.Add(child.Key, child.Element));
        return null;
    }

    /// <summary>A <see cref="SourceDocument"/> can only remove and append, so the children behind an insertion are written again.</summary>
    private static string? Write(XElement parent, OrderedDictionary<string, XElement> children)
    {
        parent.Elements().Except(children.Values).Remove();
        XElement[] present = [.. parent.Elements()];

        // Where the order has no meaning, a restored child is appended and the others keep their comments.
        XElement[] added = IsUnordered(parent) ? [.. children.Values.Except(present)]
            : [.. children.Values.SkipWhile((child, index) => present.ElementAtOrDefault(index) == child)];
        present.Intersect(added).Remove();
        parent.Add(added.Select(Copy));
        return null;
    }

    private static XElement Copy(XElement element) => new(element.Name, element.Attributes(), element.Elements().Select(Copy));
}
