using Quorate.Quorum.Service;

return await QuorumProgram.Main(args);
