using Quorate.Contracts.Catalogue;

namespace Quorate.Hosting.Refusals;

/// <summary>
/// A message whose sender may not send it (#39): it came through the exchange of another type, or from a node in another's name. The
/// broker's permissions cannot prevent that, because they apply only to exchanges. It is never replayed.
/// </summary>
public sealed class ForeignMessageException(string message) : BodyRefusedException(CatalogueMessage.MessageIncomplete, message);
