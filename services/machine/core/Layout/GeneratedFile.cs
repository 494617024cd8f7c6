namespace Quorate.Machine.Core.Layout;

/// <summary>A file that setup maintains.</summary>
/// <param name="Path">Absolute.</param>
/// <param name="Text">The whole content.</param>
/// <param name="Owner">The only user that may read it; null for a public file.</param>
internal sealed record GeneratedFile(string Path, string Text, string? Owner = null);
