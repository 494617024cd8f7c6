using Quorate.Contracts.Views;
using Quorate.Model.Configuration;

namespace Quorate.Scheduler.Service.Configuration;

/// <summary>The result of <see cref="EditPreview"/>.</summary>
/// <param name="View">As the API returns it.</param>
/// <param name="BaseDigest">The configuration that was active.</param>
/// <param name="NodeFindings">The findings that came from the nodes.</param>
internal sealed record EditReview(ConfigurationPreview View, string BaseDigest, IReadOnlyList<ConfigProblem> NodeFindings);
